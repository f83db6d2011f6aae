/** A capture stores a snapshot in parts. These parts must give the same state as a bundle of the whole snapshot. */
import {expect, test} from 'vitest'
import {bundled} from '../../../src/admin/snapshot/bundle/bundled.js'
import {secretsHidden} from '../../../src/admin/snapshot/bundle/redaction.js'
import {bundledIn, partsOf} from '../../../src/admin/snapshot/bundle/snapshot-parts.js'
import {parseJson, stringifyJson} from '../../../src/entity/json.js'
import {keyValuesIn} from '../../../src/meta/offline/meta-backup.js'
import {Differences, lastSampledState, type Sample} from '../../../src/meta/offline/samples.js'
import {ClusterFixture} from '../cluster-fixture.js'

const plain = (value: unknown) => parseJson(stringifyJson(value))

test('the last sample is complete, even if samples store only the differences to the one before', () => {
  const cluster = new ClusterFixture()
  // The fixture numbers the revisions anew each time, so they are set to 1.
  const kvs = () => cluster.kvs().map((kv) => ({...kv, createRevision: 1, modRevision: 1}))
  const differences = new Differences()
  const sampleAt = (second: number): Sample => {
    const snapshot = {...cluster.snapshot(), takenAtMs: Date.parse(`2026-08-01T12:00:0${second}Z`)}
    const at = new Date(snapshot.takenAtMs).toISOString()
    const sample = {
      at,
      revision: snapshot.metadata.revision,
      ...differences.next(partsOf(snapshot, kvs(), secretsHidden)),
    }
    const moment = lastSampledState([...samples, plain(sample) as Sample])
    expect(plain(moment && bundledIn(moment))).toEqual(plain(bundled(snapshot)))
    expect([...keyValuesIn(moment?.parts ?? new Map())].map(([key]) => key)).toEqual(
      kvs()
        .map(({key}) => key)
        .toSorted(),
    )
    samples.push(plain(sample) as Sample)
    return sample
  }
  const samples: Sample[] = []
  sampleAt(0)
  cluster.changeInfo(2, 1, {doc_num: 7})
  cluster.noAnswer(3, 'late')
  cluster.records.delete('/vearch/alias/pictures')
  const {put, gone} = sampleAt(1)
  expect(Object.keys(put).toSorted()).toEqual(['node 3', 'partition 2 1'])
  // These field names belong to the format of bundles.
  expect(put['node 3']).toMatchObject({told: false, silence: {reason: 'late'}})
  expect(gone.toSorted()).toEqual(['/vearch/alias/pictures', 'partition 3 1', 'partition 3 2', 'stats 3'])
  sampleAt(2)
})
