import {existsSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {fileURLToPath} from 'node:url'

/** The folder of package.json, wherever the build has put this module. */
export const packageRoot = rootAbove(fileURLToPath(import.meta.url))

function rootAbove(path: string): string {
  const directory = dirname(path)
  return existsSync(join(directory, 'package.json')) ? directory : rootAbove(directory)
}
