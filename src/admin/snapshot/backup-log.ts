/**
 * The log of metadata backups made from this machine: one JSON line for each, beside the journal of changes. Backups
 * made elsewhere are not in it.
 */
import {isAbsolute, join, resolve} from 'node:path'
import {isObject, parseJson, stringifyJson} from '../../entity/json.js'
import {appendPrivately} from '../../env/files/private-file.js'
import type {Session} from '../session/session.js'
import {type Answer, answered, failed} from './answer.js'
import type {Source} from './source.js'

export interface BackupNote {
  readonly file: string
  readonly revision: number
}

async function pathOf({options, connections}: Session): Promise<string> {
  return join(options.stateDirectory, `backups-${encodeURIComponent(await connections.cluster())}.jsonl`)
}

/** Does nothing for a backup of a file or an old revision. */
export async function noteBackup(session: Session, {file, revision}: BackupNote): Promise<void> {
  if (!session.isLive) return
  const at = new Date(session.env.clock.wallMs()).toISOString()
  await appendPrivately(await pathOf(session), `${stringifyJson({at, file: resolve(file), revision})}\n`)
}

/** The time of the last backup in wall-clock milliseconds; null if there was none. */
export async function lastBackup(session: Session): Promise<Answer<number | null>> {
  const source: Source = {from: 'journal', path: await pathOf(session)}
  try {
    return answered((await backups(session)).at(-1)?.atMs ?? null, source)
  } catch (thrown) {
    return failed(thrown, source)
  }
}

interface NotedBackup {
  readonly atMs: number
  readonly file: string
}

/** The last backup whose file is still there; null if there is none, or if the log cannot be read. */
export async function newestMetadataBackup(session: Session): Promise<NotedBackup | null> {
  const noted = await backups(session).catch(() => [])
  // Earlier versions noted some files relative to a directory that is not known.
  for (const backup of noted.reverse())
    if (isAbsolute(backup.file) && (await session.env.disk.exists(backup.file))) return backup
  return null
}

async function backups(session: Session): Promise<NotedBackup[]> {
  const bytes = await session.env.disk.readFile(await pathOf(session))
  return new TextDecoder()
    .decode(bytes ?? new Uint8Array())
    .split('\n')
    .flatMap(backupIn)
}

/** An incomplete line counts as no backup. */
function backupIn(line: string): NotedBackup[] {
  try {
    const note = parseJson(line)
    if (!isObject(note)) return []
    const atMs = Date.parse(String(note.at))
    return Number.isNaN(atMs) ? [] : [{atMs, file: String(note.file)}]
  } catch {
    return []
  }
}
