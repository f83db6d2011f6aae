import {mkdir, mkdtemp, readdir, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, test} from 'vitest'
import {systemDisk} from '../../src/env/disk.js'
import {noFailpoints} from '../../src/env/failpoints.js'
import {Checkpoints} from '../../src/ps/checkpoints.js'

test('a checkpoint is not replaced by one of the same entry while it is read', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'checkpoints-test-'))
  try {
    const checkpoints = new Checkpoints({disk: systemDisk, failpoints: noFailpoints}, directory)
    const image = {appliedIndex: 5, term: 1, nextDocid: 1, documents: 1} as Parameters<Checkpoints['begin']>[0]
    const make = async (file: string) => {
      const write = async (engine: string) => {
        await mkdir(engine, {recursive: true})
        await writeFile(join(engine, file), '')
      }
      await (await checkpoints.begin(image, write))()
    }
    await make('before')
    await checkpoints.whileKept(5, async (checkpoint) => {
      await make('during')
      expect(await readdir(join(checkpoint.directory, 'engine'))).toEqual(['before'])
    })
    await make('after')
    expect(await readdir(join(directory, '5', 'engine'))).toEqual(['after'])
  } finally {
    await rm(directory, {recursive: true, force: true})
  }
})

test('the files of the engine are synced after changes may continue, and before the checkpoint has its name', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'checkpoints-test-'))
  try {
    const synced: string[] = []
    const disk = {...systemDisk, syncTree: async (path: string) => void synced.push(path)}
    const checkpoints = new Checkpoints({disk, failpoints: noFailpoints}, directory)
    const image = {appliedIndex: 5, term: 1, nextDocid: 1, documents: 1} as Parameters<Checkpoints['begin']>[0]
    const finish = await checkpoints.begin(image, (engine) => mkdir(engine))
    expect(synced).toEqual([])
    await finish()
    expect(synced).toEqual([join(directory, '5.unfinished', 'engine')])
  } finally {
    await rm(directory, {recursive: true})
  }
})
