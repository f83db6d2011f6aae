/** Writes the data directory of one server that `golden.test.ts` opens, as a kill leaves it. */
import {cp, mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {systemDisk} from '../../src/env/disk.js'
import {takeIdentity} from '../../src/ps/server/node-identity.js'
import {encodeDocuments} from '../../src/rpc/document-codec.js'
import {openEngine} from '../harness/engines.js'
import {part, testEnv, testSpace, whole} from '../ps/fixtures.js'
import {serverOn} from '../ps/one-server.js'

/** It has several segments of the log, two checkpoints, five entries after the newer one, a setting and an id. */
export async function writeOneServer(target: string): Promise<void> {
  const root = await mkdtemp(join(tmpdir(), 'golden-'))
  await takeIdentity(testEnv, root, 'golden', async () => 12)
  const server = await serverOn(root, systemDisk, {openEngine, segmentBytes: 2_048})
  const partition = server.partition()
  for (let at = 0; at < 20; at++) {
    await partition.writes.upsert(encodeDocuments([whole(`d${at}`, at)]))
    if (at === 7 || at === 14) await partition.flush()
  }
  await partition.writes.delete(['d3'])
  await partition.writes.upsert(encodeDocuments([part('d4', {s: 'changed'})]))
  await partition.writes.updateSpace({...testSpace(), version: 2})
  const {id, db_id} = partition.space
  await partition.settings.configure({id, db_id, refresh_interval: 7, enable_id_cache: false})
  await rm(target, {recursive: true, force: true})
  await cp(root, target, {recursive: true, filter: (path) => !/LOCK|\/live$/.test(path)})
  await server.stop()
  await rm(root, {recursive: true})
}
