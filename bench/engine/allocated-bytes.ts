import {lstat, readdir} from 'node:fs/promises'
import {join} from 'node:path'

/** The bytes that the files below a directory take on disk. A file with several names counts once, and its holes do not. */
export async function allocatedBytes(directory: string): Promise<number> {
  const sizes = new Map<number, number>()
  for (const name of await readdir(directory, {recursive: true})) {
    // A server may remove a file meanwhile.
    const stats = await lstat(join(directory, name)).catch(() => null)
    if (stats?.isFile()) sizes.set(stats.ino, stats.blocks * 512)
  }
  return [...sizes.values()].reduce((sum, size) => sum + size, 0)
}

export function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(bytes < 1e7 ? 1 : 0)} MB`
}
