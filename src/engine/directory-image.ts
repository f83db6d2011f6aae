/**
 * Copies and measures engine directories. It uses `node:fs` directly, because zvec owns the files of its directory and
 * needs real paths.
 */
import {copyFile, lstat, mkdir, readdir, rm} from 'node:fs/promises'
import {join} from 'node:path'

/** zvec may remove files while they are copied; the copy is then started again. */
const attemptsMax = 3

/** Copies a directory, not durably. `target` must not exist. */
export async function copyDirectory(source: string, target: string): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await copyInto(source, target)
    } catch (thrown) {
      const vanished = thrown instanceof Error && 'code' in thrown && thrown.code === 'ENOENT'
      if (!vanished || attempt === attemptsMax) throw thrown
      await rm(target, {recursive: true, force: true})
    }
  }
}

async function copyInto(source: string, target: string): Promise<void> {
  await mkdir(target)
  for (const entry of await readdir(source, {withFileTypes: true})) {
    const [from, to] = [join(source, entry.name), join(target, entry.name)]
    if (entry.isDirectory()) await copyInto(from, to)
    else await copyFile(from, to)
  }
}

/** Removes everything in the directory, which remains. */
export async function emptyDirectory(path: string): Promise<void> {
  for (const name of await readdir(path)) await rm(join(path, name), {recursive: true, force: true})
}

/** Returns the size of all files; files that disappear meanwhile are not counted. */
export async function directoryBytes(path: string): Promise<number> {
  const entries = await readdir(path, {withFileTypes: true}).catch(() => [])
  let bytes = 0
  for (const entry of entries) {
    const child = join(path, entry.name)
    if (entry.isDirectory()) bytes += await directoryBytes(child)
    else
      bytes += await lstat(child).then(
        (stat) => stat.size,
        () => 0,
      )
  }
  return bytes
}
