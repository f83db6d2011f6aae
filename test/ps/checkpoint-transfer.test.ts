/**
 * Copies checkpoints from one directory to another, over transfers that may stop half-way and from servers whose files
 * differ.
 */
import {mkdir, mkdtemp, readFile, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, it} from 'vitest'
import {partitionId} from '../../src/entity/ids.js'
import {fileSummaries} from '../../src/env/files/file-summary.js'
import {fetchCheckpoint, readPiece} from '../../src/ps/checkpoint/checkpoint-transfer.js'
import {TokenBucket} from '../../src/ps/checkpoint/token-bucket.js'
import type {PsCaller, PsRequest} from '../../src/rpc/ps-api.js'
import {VirtualClock} from '../harness/virtual-clock.js'
import {testEnv} from './fixtures.js'

const from = {host: '127.0.0.1', port: 1}
const large = Buffer.alloc(2_500_000, 'x')

let root: string
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'transfer-'))
})
afterEach(() => rm(root, {recursive: true}))

async function checkpoint(name: string, files: Readonly<Record<string, string | Buffer>>): Promise<string> {
  const directory = join(root, name)
  for (const [path, content] of Object.entries(files)) {
    await mkdir(join(directory, path, '..'), {recursive: true})
    await writeFile(join(directory, path), content)
  }
  return directory
}

/** A server that answers from a directory and stops answering after `piecesMax` pieces. */
function serving(directory: string, piecesMax = Number.POSITIVE_INFINITY): PsCaller & {pieces: number} {
  const server = {
    pieces: 0,
    async call(_address: unknown, method: string, request: unknown) {
      if (method === 'checkpointFiles') return {files: await fileSummaries(testEnv.disk, directory)}
      if (++server.pieces > piecesMax) throw new Error('cut')
      return readPiece(testEnv, directory, request as PsRequest<'checkpointBytes'>)
    },
  }
  return server as unknown as PsCaller & {pieces: number}
}

const fetchFrom = (rpc: PsCaller, target: string, rate: TokenBucket | null = null, lenders: string[] = []) =>
  fetchCheckpoint(
    {env: testEnv, rpc, from, partitionId: partitionId(1), index: 7, rate, signal: new AbortController().signal},
    target,
    lenders,
  )

const contents = async (directory: string) =>
  Promise.all(
    (await fileSummaries(testEnv.disk, directory)).map(async ({path}) => [
      path,
      (await readFile(join(directory, path))).length,
    ]),
  )

describe('a checkpoint transfer', () => {
  it('copies every file unchanged, and does not fetch again what an interrupted transfer already has', async () => {
    const source = await checkpoint('source', {'state.json': '{}', 'engine/0/data': large, 'engine/empty': ''})
    const target = join(root, 'target')
    await expect(fetchFrom(serving(source, 2), target)).rejects.toThrow('cut')
    const rest = serving(source)
    await fetchFrom(rest, target)
    expect(rest.pieces).toBeLessThan(4)
    expect((await contents(target)).sort()).toEqual((await contents(source)).sort())
    expect(large.equals(await readFile(join(target, 'engine/0/data')))).toBe(true)
  })

  it.each([
    [1_000_000, 11],
    [50_000, 201],
    [1_000, 612],
  ])('keeps to %i bytes a second, in pieces of equal size', async (bytesPerSecond, pieces) => {
    const clock = new VirtualClock()
    const source = await checkpoint('source', {'state.json': '{}', 'engine/0/data': large})
    const server = serving(source)
    await fetchFrom(server, join(root, 'target'), new TokenBucket(clock, bytesPerSecond))
    clock.stop()
    expect(clock.nowMs()).toBeCloseTo(((large.length + 2) / bytesPerSecond) * 1_000, 3)
    expect(server.pieces).toBe(pieces)
    expect(large.equals(await readFile(join(root, 'target', 'engine/0/data')))).toBe(true)
  })

  it('does not complete the files of one server with those of another', async () => {
    const one = await checkpoint('one', {'engine/data': Buffer.alloc(2_500_000, 'a'), 'engine/only-here': 'a'})
    const other = await checkpoint('other', {'engine/data': Buffer.alloc(2_500_000, 'b')})
    const target = join(root, 'target')
    await expect(fetchFrom(serving(one, 1), target)).rejects.toThrow('cut')
    await fetchFrom(serving(other), target)
    expect(await contents(target)).toEqual([['engine/data', 2_500_000]])
    expect(Buffer.alloc(2_500_000, 'b').equals(await readFile(join(target, 'engine/data')))).toBe(true)
  })

  it('links the files that the receiver has, and fetches those that only have the same name and size', async () => {
    const source = await checkpoint('source', {'engine/1': large, 'engine/2': 'same', 'engine/3': 'new'})
    const own = await checkpoint('own', {'engine/1': large, 'engine/2': 'SAME'})
    const [server, target] = [serving(source), join(root, 'target')]
    expect(await fetchFrom(server, target, null, [own])).toMatchObject({linkedBytes: large.length})
    expect(server.pieces).toBe(2)
    expect(await testEnv.disk.stat(join(target, 'engine/1'))).toEqual(await testEnv.disk.stat(join(own, 'engine/1')))
    expect(await fileSummaries(testEnv.disk, target)).toEqual(await fileSummaries(testEnv.disk, source))
    expect(await readFile(join(own, 'engine/2'), 'utf8')).toBe('SAME')
  })

  it.each(['shorter', 'longer than the first'])(
    'never writes into a linked file when another server has one of that name: %s',
    async (content) => {
      const own = await checkpoint('own', {'engine/1': 'the first'})
      const target = join(root, 'target')
      await fetchFrom(serving(own), target, null, [own])
      await fetchFrom(serving(await checkpoint('other', {'engine/1': content})), target, null, [own])
      expect(await readFile(join(target, 'engine/1'), 'utf8')).toBe(content)
      expect(await readFile(join(own, 'engine/1'), 'utf8')).toBe('the first')
    },
  )

  it.each(['../outside', '/etc/outside', 'engine/../../outside'])(
    'refuses a path outside the checkpoint: %s',
    async (path) => {
      const malicious = {call: async () => ({files: [{path, bytes: 1, crc: 0}]})} as unknown as PsCaller
      await expect(fetchFrom(malicious, join(root, 'target'))).rejects.toMatchObject({errorName: 'PARAM_ERROR'})
    },
  )
})
