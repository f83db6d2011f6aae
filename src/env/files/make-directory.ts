import {mkdir, stat} from 'node:fs/promises'
import {dirname} from 'node:path'
import {syncPath} from './sync-path.js'

/**
 * Creates the directory and its parents durably; existing ones are kept. Node's own recursive `mkdir` is not used: in a
 * directory that exists but reports ENOENT for new entries, such as /proc, it loops for ever.
 */
export async function makeDirectory(path: string): Promise<void> {
  try {
    return await makeOne(path)
  } catch (thrown) {
    const parent = dirname(path)
    if ((thrown as NodeJS.ErrnoException).code !== 'ENOENT' || parent === path) throw thrown
    await makeDirectory(parent)
  }
  await makeOne(path)
}

async function makeOne(path: string): Promise<void> {
  try {
    await mkdir(path)
    await syncPath(dirname(path))
  } catch (thrown) {
    const found = await stat(path).catch(() => null)
    if (!found?.isDirectory() || (thrown as NodeJS.ErrnoException).code === 'EIO') throw thrown
  }
}
