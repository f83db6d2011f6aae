/**
 * The log of metadata backups made from this machine: one JSON line for each, beside the journal of changes. Backups
 * made elsewhere are not in it.
 */
import {isAbsolute, join, resolve} from 'node:path'
import {stringifyJson} from '../../entity/json.js'
import {appendPrivately} from '../../env/files/private-file.js'
import {objectLines} from '../session/loose-json.js'
import type {Session} from '../session/session.js'
import {type Answer, settled} from './answer.js'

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
  const path = await pathOf(session)
  const lastMs = backups(session).then((noted) => noted.at(-1)?.atMs ?? null)
  return settled(lastMs, {from: 'journal', path})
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

/** An incomplete line counts as no backup. */
async function backups(session: Session): Promise<NotedBackup[]> {
  return objectLines(await session.env.disk.readFile(await pathOf(session)))
    .map(({at, file}) => ({atMs: Date.parse(String(at)), file: String(file)}))
    .filter(({atMs}) => !Number.isNaN(atMs))
}
