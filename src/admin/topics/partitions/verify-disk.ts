import {sentence, type Text} from '../../../entity/sentence.js'
import type {Disk} from '../../../env/disk.js'
import {holderOf} from '../../../env/process/directory-lock.js'
import {CodedError, notFound} from '../../../errors/coded-error.js'
import {type VerifiedFile, verifyDirectory} from '../../../ps/recovery/verification.js'
import {raftDirectory} from '../../../ps/server/node-identity.js'
import type {Listing} from '../../session/listing.js'

export type {VerifiedFile}

/** This command works offline, so it cannot tell whether other servers have replicas. */
const damageHint =
  'do not change the directory: it may have the only copy of a partition. Copy it, then start the server, which repairs what it can; vearchctl doctor names the rest'

/**
 * Checks whether the directories of a stopped server still hold exactly what was written to them. Nothing is changed,
 * and no lock is taken: if a process holds a directory, or takes it during the check, that is an error. Errors:
 * NOT_FOUND, DATA_DIR_LOCKED.
 */
export async function verifyDisks(
  disk: Disk,
  directories: readonly string[],
  signal: AbortSignal,
): Promise<Listing<VerifiedFile>> {
  const rows: VerifiedFile[] = []
  const warnings: Text[] = []
  for (const root of directories) {
    const before = rows.length
    if (!(await disk.exists(root))) throw notFound(sentence`directory ${root} does not exist`)
    await assertAtRest(root)
    for await (const file of verifyDirectory(disk, root)) {
      signal.throwIfAborted()
      rows.push(file)
    }
    await assertAtRest(root)
    if (rows.length === before)
      warnings.push(sentence`nothing was checked in ${root}: it has no files of a partition server`)
  }
  const isDamaged = rows.some(({state}) => state === 'damaged')
  const listing = {rows, source: directories.join(', '), warnings}
  return isDamaged ? {...listing, warnings: [...warnings, damageHint], exit: 'critical'} : listing
}

async function assertAtRest(root: string): Promise<void> {
  for (const directory of [root, raftDirectory(root)]) {
    const pid = await holderOf(directory)
    if (pid === null) continue
    throw new CodedError('DATA_DIR_LOCKED', `process ${pid} is using ${directory}`, {
      hint: 'stop it first with vearchctl node stop; for a running server, use vearchctl partitions verify',
    })
  }
}
