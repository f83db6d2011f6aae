import {expect, it} from 'vitest'
import {nodeId, type PartitionId, partitionId} from '../../src/entity/ids.js'
import type {Space} from '../../src/entity/space.js'
import {keepData, type StrandedData} from '../../src/ps/recovery/only-copies.js'
import {chineseWords} from '../harness/chinese-words.js'
import {testSpace} from './fixtures.js'

const node = nodeId(1)

/** One partition for each argument, with the nodes that have it. */
function stranded(...replicas: readonly (readonly number[])[]): StrandedData {
  const partitions = replicas.map((nodes, at) => ({id: partitionId(at + 1), replicas: nodes.map(nodeId)}))
  const spaces = [{...testSpace(), partitions} as unknown as Space]
  return {directories: ['/data'], node, partitions: partitions.map(({id}) => id), registration: {spaces}}
}

const keep = (partitions: string) =>
  `Do not delete, empty or reuse /data, which contains ${partitions}. Keep it as it is, and make a backup copy.`
const writeAgain =
  'To write again, start a server with another, empty directory (--data-dir) and load the documents into a new space.'

it.each<[string, StrandedData, string[]]>([
  [
    'when the server has the only copy',
    stranded([1]),
    [
      keep('partition 1'),
      'This is the only copy of partition 1.',
      writeAgain,
      'You can also start the server from an earlier disk snapshot of all its directories; later writes are not in it.',
    ],
  ],
  [
    'when it has one of three replicas',
    stranded([1, 2, 3]),
    [
      keep('partition 1'),
      'Most replicas of partition 1 are on other servers. Rebuild the missing ones there: vearchctl node replace 1',
    ],
  ],
  [
    'when its partitions differ',
    stranded([1, 2, 3], [2, 1], [1], [2, 3]),
    [
      keep('partitions 1, 2, 3, 4'),
      'Most replicas of partition 1 are on other servers. Rebuild the missing ones there: vearchctl node replace 1',
      'The other replica of partition 2 can still be read, but accepts no writes without this one.',
      'This is the only copy of partition 3.',
      'The metadata lists no replica of partition 4 on this server. To see where replicas are: vearchctl partitions list',
      writeAgain,
      'You can also start the server from an earlier disk snapshot of all its directories, but only after node replace has moved partition 1; later writes are not in it.',
    ],
  ],
  [
    'nothing',
    stranded(),
    ['/data contains no partitions. Keep it anyway, and start with another, empty directory (--data-dir).'],
  ],
])('the advice on data that must not be lost, %s', async (_, data, lines) => {
  const advice = keepData(data)
  expect(String(advice).split('\n')).toEqual(lines)
  const inChinese = chineseWords.translate
  for (const line of inChinese(advice).split('\n')) expect(lines).not.toContain(line)
})

it('the advice names ten partitions and counts the rest', () => {
  const partitions: PartitionId[] = Array.from({length: 300}, (_, at) => partitionId(at + 1))
  const told = String(keepData({directories: ['/data'], node, partitions, registration: {spaces: []}}))
  expect(told).toContain('contains partitions 1, 2, 3, 4, 5, 6, 7, 8, 9, 10 and 290 more.')
})
