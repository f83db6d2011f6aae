import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {cp, link, mkdir, mkdtemp, open, readdir, rename, rm, symlink, truncate, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, afterEach, beforeAll, beforeEach, describe, expect, it} from 'vitest'
import {
  type DirectoryLock,
  directoriesOf,
  findHolder,
  holderOf,
  lockDirectory,
} from '../../src/env/process/directory-lock.js'
import {startFromPs} from '../../src/env/process/process-info.js'
import {type Compiled, compile} from '../harness/compiled.js'

const holderScript = join(import.meta.dirname, 'lock-holder.mjs')
let compiled: Compiled
let directory: string

beforeAll(async () => {
  compiled = await compile('env/process/directory-lock.ts')
})
afterAll(() => compiled.remove())

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lock-'))
})
afterEach(() => rm(directory, {recursive: true}))

describe('the lock of a directory', () => {
  it('is refused to a second process until the first is killed', async () => {
    const holder = spawn(process.execPath, [holderScript, compiled.directory, directory])
    try {
      await once(holder.stdout, 'data')
      await expect(lockDirectory(directory)).rejects.toMatchObject({
        errorName: 'DATA_DIR_LOCKED',
        exitCode: 24,
        facts: {pid: holder.pid},
      })
      expect(await readdir(directory)).toHaveLength(1)
    } finally {
      holder.kill('SIGKILL')
      await once(holder, 'exit')
    }
    const lock = await lockDirectory(directory)
    expect(await readdir(directory)).toHaveLength(1)
    await lock.release()
    expect(await readdir(directory)).toEqual([])
  })

  it('is refused a second time within a process, and can be taken again after it is released', async () => {
    const lock = await lockDirectory(directory)
    await expect(lockDirectory(directory)).rejects.toMatchObject({facts: {pid: process.pid}})
    await lock.release()
    await lock.release()
    await (await lockDirectory(directory)).release()
  })

  it('is not held by a process that only has the same pid as a dead holder', async () => {
    await writeFile(join(directory, `LOCK.${process.pid}.00000000-1.abcdef`), '')
    await (await lockDirectory(directory)).release()
  })

  it('is never given to two callers at once', async () => {
    for (let round = 0; round < 20; round++) {
      const asked = await Promise.allSettled(Array.from({length: 4}, () => lockDirectory(directory)))
      const held = asked.filter((outcome) => outcome.status === 'fulfilled')
      expect(held.length).toBeLessThanOrEqual(1)
      for (const {value} of held) await value.release()
    }
  })

  it('is given to each of several callers in turn, if they wait', async () => {
    let holders = 0
    const hold = async () => {
      const lock = await lockDirectory(directory, 1_000)
      const together = ++holders
      await readdir(directory)
      holders--
      await lock.release()
      return together
    }
    expect(await Promise.all([hold(), hold(), hold(), hold()])).toEqual([1, 1, 1, 1])
  })

  it.runIf(process.platform === 'linux')(
    'shows which directories a process holds, if the process has a file open in them',
    async () => {
      const file = await open(join(directory, 'file'), 'w')
      expect(await directoriesOf(process.pid)).toEqual([])
      const lock = await lockDirectory(directory)
      expect(await directoriesOf(process.pid)).toEqual([directory])
      await file.close()
      expect(await directoriesOf(process.pid)).toEqual([])
      await lock.release()
    },
  )

  it('knows when a process has started on systems without /proc', async () => {
    const started = Number(await startFromPs(process.pid))
    expect(Math.abs(started * 1_000 - (Date.now() - process.uptime() * 1_000))).toBeLessThan(5_000)
    expect(await startFromPs(2 ** 22 + 1)).toBeNull()
  })

  it('fails with DATA_DIR_UNWRITABLE if the directory cannot be written', async () => {
    await writeFile(join(directory, 'file'), '')
    await expect(lockDirectory(join(directory, 'file'))).rejects.toMatchObject({errorName: 'DATA_DIR_UNWRITABLE'})
  })
})

describe('a lock file is valid only for the directory that it was made for:', () => {
  let original: string
  let other: string
  let lock: DirectoryLock
  beforeEach(async () => {
    original = join(directory, 'original')
    other = join(directory, 'other')
    lock = await lockDirectory(original)
  })
  afterEach(() => lock.release())

  const copy = (from: string, to: string) => cp(from, to, {recursive: true, preserveTimestamps: true})
  /** Replaces the lock file by one of an earlier version, whose name has no mark of the directory. */
  async function withoutMark(): Promise<void> {
    const [name = ''] = await readdir(original)
    await writeFile(join(original, name.slice(0, -16)), '')
    await rm(join(original, name))
  }

  it('a copy of the directory is not locked', async () => {
    await copy(original, other)
    expect([await holderOf(original), await holderOf(other)]).toEqual([process.pid, null])
    const second = await lockDirectory(other)
    expect(await holderOf(other)).toBe(process.pid)
    await expect(lockDirectory(other)).rejects.toMatchObject({errorName: 'DATA_DIR_LOCKED'})
    await second.release()
    expect([await holderOf(original), await holderOf(other)]).toEqual([process.pid, null])
  })

  it('a copy made of hard links is not locked', async () => {
    await mkdir(other)
    for (const name of await readdir(original)) await link(join(original, name), join(other, name))
    expect([await holderOf(original), await holderOf(other)]).toEqual([process.pid, null])
  })

  it('a renamed or linked directory is still locked', async () => {
    await symlink(original, join(directory, 'link'))
    expect(await holderOf(join(directory, 'link'))).toBe(process.pid)
    await rename(original, other)
    expect(await holderOf(other)).toBe(process.pid)
    await expect(lockDirectory(other)).rejects.toMatchObject({errorName: 'DATA_DIR_LOCKED'})
    await rename(other, original)
  })

  it('a copy is not locked either if the lock file is empty because the disk was full', async () => {
    for (const name of await readdir(original)) await truncate(join(original, name))
    await copy(original, other)
    expect([await holderOf(original), await holderOf(other)]).toEqual([process.pid, null])
  })

  it('a copy in the original place is locked, because the process may still write there', async () => {
    await rename(original, other)
    await copy(other, original)
    expect([await holderOf(original), await holderOf(other)]).toEqual([process.pid, process.pid])
    // Who wants to stop the process of a directory must not stop that of a copy.
    expect(await findHolder(original)).toEqual({pid: process.pid, isCertain: false})
    expect(await findHolder(other)).toEqual({pid: process.pid, isCertain: true})
  })

  it.runIf(process.platform === 'linux')(
    'a lock file of an earlier version locks a copy, too, until an open file shows the right directory',
    async () => {
      await withoutMark()
      await copy(original, other)
      expect([await holderOf(original), await holderOf(other)]).toEqual([process.pid, process.pid])
      expect(await findHolder(other)).toMatchObject({isCertain: false})
      const file = await open(join(original, 'file'), 'w')
      expect([await holderOf(original), await holderOf(other)]).toEqual([process.pid, null])
      expect(await findHolder(original)).toMatchObject({isCertain: true})
      await expect(lockDirectory(original)).rejects.toMatchObject({errorName: 'DATA_DIR_LOCKED'})
      await (await lockDirectory(other)).release()
      await file.close()
    },
  )
})
