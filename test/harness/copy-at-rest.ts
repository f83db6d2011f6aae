import {cpSync, lstatSync, readdirSync, rmSync} from 'node:fs'
import {basename, join} from 'node:path'

const attemptsMax = 50

/**
 * Copies the data directory of a running server, as a kill would leave it. The copy is synchronous, so a server in this process begins
 * nothing meanwhile. Other threads and processes go on, so the copy is repeated until nothing changed during it.
 */
export function copyAtRest(from: string, to: string): void {
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    rmSync(to, {recursive: true, force: true})
    try {
      const before = listing(from)
      cpSync(from, to, {recursive: true, filter: (path) => !basename(path).startsWith('LOCK.')})
      if (listing(from) === before) return
    } catch (thrown) {
      if ((thrown as NodeJS.ErrnoException).code !== 'ENOENT') throw thrown
    }
  }
  throw new Error(`${from} changed during each of ${attemptsMax} copies`)
}

function listing(directory: string): string {
  const lines = readdirSync(directory, {recursive: true, encoding: 'utf8'}).map((path) => {
    const {size, mtimeMs} = lstatSync(join(directory, path))
    return `${path} ${size} ${mtimeMs}`
  })
  return lines.sort().join('\n')
}
