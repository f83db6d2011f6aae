import {constants} from 'node:fs'
import {open, rename, rm} from 'node:fs/promises'
import {dirname} from 'node:path'
import {makeDirectory} from './make-directory.js'

/** Readable and writable only by the owner, because the content may be confidential. */
const mode = 0o600

/**
 * Appends lines to the file, which is created if necessary; durable on return. Concurrent appends from several processes do not
 * interleave. A last line that a full disk has cut off is ended first, so that it does not spoil the next one.
 */
export async function appendPrivately(path: string, text: string): Promise<void> {
  await makeDirectory(dirname(path))
  const file = await open(path, 'a+', mode)
  try {
    const {size} = await file.stat()
    const isCut = size > 0 && String((await file.read(Buffer.alloc(1), 0, 1, size - 1)).buffer) !== '\n'
    await file.appendFile(isCut ? `\n${text}` : text)
    await file.datasync()
  } finally {
    await file.close()
  }
}

let swaps = 0

/**
 * Replaces the file atomically: readers and concurrent writers never see a partial file. Not durable on return, but after a crash
 * the file is either the old or the new one, or cannot be read.
 */
export async function swapPrivately(path: string, content: string | Uint8Array): Promise<void> {
  await makeDirectory(dirname(path))
  swaps += 1
  const temporary = `${path}.${process.pid}-${swaps}.tmp`
  const file = await open(temporary, 'w', mode)
  try {
    await file.writeFile(content).finally(() => file.close())
    await rename(temporary, path)
  } catch (thrown) {
    await rm(temporary, {force: true})
    throw thrown
  }
}

/** Writes a file that is complete or absent, also after a crash or on a full disk. */
export async function createPrivately(path: string, content: string | Uint8Array): Promise<void> {
  const unfinished = `${path}.partial`
  try {
    await writePrivately(unfinished, content)
    await rename(unfinished, path)
  } finally {
    await rm(unfinished, {force: true})
  }
}

/**
 * Overwrites the file and fsyncs its content. This happens in place, so that links, mounts, the owner and the mode stay, and is not
 * atomic. The file grows before anything is overwritten, so a full disk leaves the former content.
 */
export async function writePrivately(path: string, content: string | Uint8Array): Promise<void> {
  await makeDirectory(dirname(path))
  const bytes = typeof content === 'string' ? Buffer.from(content) : content
  const file = await open(path, constants.O_WRONLY | constants.O_CREAT, mode)
  try {
    const found = await file.stat()
    if (!found.isFile()) return await file.writeFile(bytes)
    const {size} = found
    try {
      for (let at = size; at < bytes.length;) at += (await file.write(bytes, at, bytes.length - at, at)).bytesWritten
    } catch (thrown) {
      await file.truncate(size)
      throw thrown
    }
    await file.writeFile(bytes.subarray(0, size))
    if (bytes.length < size) await file.truncate(bytes.length)
    await file.datasync()
  } finally {
    await file.close()
  }
}
