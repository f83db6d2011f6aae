/**
 * P14: this version opens the data directories of earlier ones. `format-<number>/` beside this file is a whole data
 * directory in that format. A new format adds a directory (`cluster.deep.test.ts` says how), and released ones never change.
 *
 * 0: checkpoints and small files without checksums, and format 1 of the log.
 * 1: the same files with checksums.
 * 1-header-checks: format 1 whose log records also have a checksum of their headers. Earlier versions ignore it.
 * 2: the documents are in segments.
 * 2-last-terms (4248c3e5): format 2 whose opening records also have the last term of each group. Earlier versions ignore it.
 *
 * Each is from one server with one partition. Before format 2, a single file stands for those of zvec. Each `format-*-cluster/` is a
 * complete cluster with the real engine: see `cluster.deep.test.ts`.
 */
import {cp, mkdtemp, readdir, readFile, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {crc32} from 'node:zlib'
import {afterEach, describe, expect, it, type MockInstance, vi} from 'vitest'
import {type Disk, systemDisk} from '../../src/env/disk.js'
import {readIdentity} from '../../src/ps/server/node-identity.js'
import {encodeDocuments} from '../../src/rpc/document-codec.js'
import {convertedServer} from '../conversion/old-data.js'
import {whole} from '../ps/fixtures.js'
import {idsIn, serverOn} from '../ps/one-server.js'
import {writeOneServer} from './one-server-data.js'

const here = import.meta.dirname
const formats = (await readdir(here)).flatMap((name) => /^format-(?!.*cluster$)(.+)$/.exec(name)?.[1] ?? [])

const roots: string[] = []
afterEach(() => Promise.all(roots.splice(0).map((root) => rm(root, {recursive: true}))))

/** Without a format, it has what this version writes. */
async function copyOf(format?: string): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), 'golden-'))
  roots.push(root)
  if (format === undefined) await writeOneServer(root)
  else await cp(join(here, `format-${format}`), root, {recursive: true})
  return root
}

describe.each(formats)('format %s', (format) => {
  it('opens, has every document, and accepts further writes', async () => {
    const root = await copyOf(format)
    expect(await readIdentity(systemDisk, root, 'golden')).toBe(12)
    const server = await convertedServer(root, systemDisk)
    const expected = Array.from({length: 20}, (_, at) => `d${at}`).filter((id) => id !== 'd3')
    expect(await idsIn(server.partition())).toEqual(expected)
    const everything = {fields: 'all', vectors: ['v']} as const
    const [third, fourth] = await server.partition().reads.byDocid([3, 4], false, everything)
    expect(third).toBeNull()
    expect(fourth).toMatchObject({id: 'd4', fields: {n: 4, s: 'changed', l: 4n, tags: ['t4']}})
    expect(server.partition().space.version).toBe(2)
    expect(server.partition().settings.refreshIntervalMs(server.partition().space)).toBe(7)
    await server.partition().writes.upsert(encodeDocuments([whole('new', 1)]))
    await server.stop()
    const again = await convertedServer(root, systemDisk)
    expect(await idsIn(again.partition())).toEqual([...expected, 'new'])
    await again.stop()
  })
})

describe('a newer format', () => {
  const files: readonly {readonly what: string; readonly path: string; renumber(bytes: Buffer): Buffer}[] = [
    {what: 'of a checkpoint', path: 'data/1/checkpoints/*/state.json', renumber: withNewerChecksum},
    {what: 'of an operator’s settings', path: 'meta/1/settings.json', renumber: withNewerChecksum},
  ]

  it.each(files)('$what is refused with its own error code, and nothing is changed', async ({path, renumber}) => {
    const root = await copyOf()
    const [before, after] = path.split('*') as [string, string | undefined]
    const found =
      after === undefined ? [path] : (await readdir(join(root, before))).map((name) => before + name + after)
    for (const file of found) await writeFile(join(root, file), renumber(await readFile(join(root, file))))
    const server = await convertedServer(root, systemDisk)
    expect(() => server.partition()).toThrow(/data_too_new:.* has format 3, this program knows formats up to 2/)
    await server.stop()
    for (const file of found) expect(String(await readFile(join(root, file)))).toMatch(/^\{"format":3,/)
  })

  it('of a log segment stops the start, and nothing is changed', async () => {
    const root = await copyOf()
    const [name = ''] = (await readdir(join(root, 'raft'))).filter((each) => each.endsWith('.wal'))
    const segment = await readFile(join(root, 'raft', name))
    segment.writeUInt32LE(2, 4)
    segment.writeUInt32LE(crc32(segment.subarray(0, 20)), 20)
    await writeFile(join(root, 'raft', name), segment)
    const closes: MockInstance[] = []
    const disk: Disk = {
      ...systemDisk,
      open: async (...given) => {
        const file = await systemDisk.open(...given)
        closes.push(vi.spyOn(file, 'close'))
        return file
      },
    }
    await expect(serverOn(root, disk)).rejects.toMatchObject({errorName: 'DATA_TOO_NEW', exitCode: 28})
    expect(await readFile(join(root, 'raft', name))).toEqual(segment)
    expect(closes).not.toEqual([])
    for (const close of closes) expect(close).toHaveBeenCalledOnce()
  })
})

/** Adds the checksum as format 3 would. */
function withNewerChecksum(bytes: Buffer): Buffer {
  const [, body = ''] = /"body":(.*)\}$/s.exec(String(bytes)) ?? []
  return Buffer.from(`{"format":3,"crc32":${crc32(body, crc32('3'))},"body":${body}}`)
}
