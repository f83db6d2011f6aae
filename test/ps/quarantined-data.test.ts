import {expect, it} from 'vitest'
import {partitionId} from '../../src/entity/ids.js'
import type {QuarantinedData} from '../../src/entity/report.js'
import {expired} from '../../src/ps/recovery/quarantined-data.js'

const day = 86_400
const nowS = 100 * day

const data = (partition: number | null, ageDays: number): QuarantinedData => ({
  partition_id: partition === null ? null : partitionId(partition),
  directory: `/aside/${partition}-${ageDays}`,
  reason: '',
  time_stamp: nowS - ageDays * day,
  bytes: 1,
})

it.each([
  {when: 'young data', kept: [data(1, 1), data(1, 6)], gone: []},
  {when: 'the newest copy of a partition, however old', kept: [data(1, 50)], gone: [data(1, 60)]},
  {when: 'the newest copy of each partition', kept: [data(1, 8), data(2, 9)], gone: [data(2, 10)]},
  {when: 'no old segments of a log whose partitions are whole', kept: [data(null, 3)], gone: [data(null, 8)]},
  {when: 'all segments of a log that partitions still lack', kept: [data(null, 8)], gone: [], isLogWhole: false},
  {when: 'everything if no limit is set', kept: [data(1, 50), data(1, 60)], gone: [], days: 0},
])('the quarantine keeps $when', ({kept, gone, isLogWhole = true, days = 7}) => {
  expect(expired([...kept, ...gone], {nowMs: nowS * 1_000, days, isLogWhole})).toEqual(gone)
})
