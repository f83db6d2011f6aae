/** The file in which an import, an export or a migration remembers how far it is, so that it can be resumed. */
import {Buffer} from 'node:buffer'
import {createHash} from 'node:crypto'
import {join} from 'node:path'
import {parseJson, stringifyJson} from '../../../entity/json.js'
import {type Disk, isDiskFull, writeFileAtomic} from '../../../env/disk.js'

/** `subject` tells the transfer from all others of its kind. */
export function transferStatePath(
  stateDirectory: string,
  kind: 'imports' | 'exports' | 'migrations',
  subject: string,
): string {
  const name = createHash('sha256').update(subject).digest('hex').slice(0, 32)
  return join(stateDirectory, kind, `${name}.json`)
}

export async function saveTransferState(disk: Disk, path: string, state: object): Promise<void> {
  await disk.makeDirectory(join(path, '..'))
  await writeFileAtomic(disk, path, Buffer.from(stringifyJson(state))).catch((cause: unknown) => {
    if (!isDiskFull(cause)) throw cause
    throw new Error(`the disk of ${path} is full, where this command records its progress`, {cause})
  })
}

/** Null if there is none. */
export async function readTransferState(disk: Disk, path: string): Promise<unknown> {
  const bytes = await disk.readFile(path)
  return bytes === null ? null : parseJson(new TextDecoder().decode(bytes))
}
