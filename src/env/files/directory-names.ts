import {readdir} from 'node:fs/promises'

/**
 * Returns the sorted names in a directory for a person to choose from; names of directories end with `/`. Returns none
 * if the directory cannot be read.
 */
export async function directoryNames(path: string): Promise<string[]> {
  const entries = await readdir(path, {withFileTypes: true}).catch(() => [])
  return entries.map((entry) => (entry.isDirectory() ? `${entry.name}/` : entry.name)).sort()
}
