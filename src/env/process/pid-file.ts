import {readFileSync, rmSync} from 'node:fs'

/** Deletes the file unless the next process has written it already. Synchronous, so that it can run at an exit. */
export function removeOwnPidFile(file: string): void {
  try {
    if (Number(readFileSync(file, 'utf8')) === process.pid) rmSync(file)
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code !== 'ENOENT') throw thrown
  }
}
