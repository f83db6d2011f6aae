import {expect, test} from 'vitest'
import {parseTimestamp} from '../../src/entity/date.js'
import {partitionId} from '../../src/entity/ids.js'
import type {Space} from '../../src/entity/space.js'
import {copyShares} from '../../src/ps/repartition/copy-shares.js'

const ruleOf = (...years: number[]) => ({
  field: 't',
  ranges: years.map((year) => ({name: `before ${year}`, value: `${year}-01-01`})),
})
const partition = (id: number, year: number) => ({id, name: `before ${year}`})
const dated = (id: string, date: string) => ({id, fields: {t: parseTimestamp(date) ?? 0n}, vectors: {}})

test('a document of a divided range goes to the part with its date, and is removed from the others', () => {
  const space = {
    partitions: [partition(1, 2020), partition(2, 2030)],
    partition_rule: ruleOf(2020, 2030),
    partition_change: {
      state: 'copying',
      partitions: [partition(3, 2025), partition(4, 2030), partition(5, 2040)],
      partition_rule: ruleOf(2020, 2025, 2030, 2040),
    },
  } as unknown as Space
  const [early, late] = [dated('early', '2024-12-31'), dated('late', '2025-01-01')]
  expect([...copyShares(space, partitionId(2), {documents: [early, late], gone: ['deleted']})]).toEqual([
    [3, {documents: [early], gone: ['late', 'deleted']}],
    [4, {documents: [late], gone: ['early', 'deleted']}],
  ])
})
