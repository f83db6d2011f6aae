import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'

/** Makes a new directory that only this user can read. */
export async function temporaryDirectory(): Promise<{readonly path: string; remove(): Promise<void>}> {
  const path = await mkdtemp(join(tmpdir(), 'vearchctl-'))
  return {path, remove: () => rm(path, {recursive: true, force: true})}
}
