/**
 * The explanations of words from the configuration file, from answers and from the doctor. No unused word may be
 * explained.
 */
import {readdir, readFile} from 'node:fs/promises'
import {join} from 'node:path'
import {describe, expect, test} from 'vitest'
import {partitionStates} from '../../src/admin/snapshot/states/partition-health.js'
import {explain} from '../../src/admin/topics/explain.js'
import {chinese} from '../../src/chinese/catalogue.js'

const inEnglish = {}

describe('an explanation', () => {
  test.each([
    ['raft_retain_logs', 'ps.raft_retain_logs', 'configuration', 'vearchctl config show ps.raft_retain_logs'],
    ['ps.raft-retain-logs', 'ps.raft_retain_logs', 'configuration', 'vearchctl config show ps.raft_retain_logs'],
    ['merge_router', 'merge_router', 'configuration', null],
    ['LEASE-TTL', 'lease-ttl', 'answer', null],
    ['vc104', 'VC104', 'check', 'vearchctl doctor explain VC104'],
  ])('is found for %s', (typed, word, of, next) => {
    expect(explain(typed, inEnglish)).toEqual([expect.objectContaining({word, of, next})])
  })

  test('is given for each meaning of a word', () => {
    expect(explain('resource_name', inEnglish).map(({word}) => word)).toEqual(['global.resource_name', 'resource_name'])
    expect(explain('heartbeat-interval', inEnglish).map(({word}) => word)).toContain('ps.heartbeat_interval')
  })

  test('of a configuration key has its type and its default, but no secret', () => {
    const [key] = explain('ps.raft_retain_logs', inEnglish)
    expect(key?.more).toBe(
      'must be an integer of at least 1 (0 or less selects the default); default: 20000; used by ps',
    )
    expect(explain('signkey', inEnglish)[0]?.more).toContain('default: empty')
    expect(explain('global.name', inEnglish)[0]?.more).toContain('required')
  })

  test('exists in each language', () => {
    expect(explain('ghost', chinese)[0]?.means).toContain('注册')
    expect(explain('ps.raft_retain_logs', chinese)).toMatchObject([
      {
        means: '为落后的副本保留的 raft 日志条目数；需要更早条目的副本改为接收检查点',
        more: '必须是不小于 1 的整数（0 或更小表示默认值）; 默认值：20000; 使用者：ps',
      },
    ])
  })

  test.each([
    ['laeder', 'did you mean leader?'],
    ['xyzzy', 'to list all words: vearchctl explain'],
  ])('does not exist for %s, and the error has a hint', (typed, hint) => {
    expect(() => explain(typed, inEnglish)).toThrow(expect.objectContaining({errorName: 'NOT_FOUND', hint}))
  })
})

test('every state of a partition is explained, except the self-explanatory ones', () => {
  const known = new Set(explain(null, inEnglish).map(({word}) => word))
  expect(partitionStates.filter((state) => !known.has(state))).toEqual(['unknown', 'ok'])
})

test('every explained word is used in an answer or a record', async () => {
  const names = (await readdir('src', {recursive: true})).filter(
    (name) => name.endsWith('.ts') && !name.includes('chinese') && !name.endsWith('explain.ts'),
  )
  const texts = await Promise.all(names.map((name) => readFile(join('src', name), 'utf8')))
  const source = texts.join('\n')
  const words = explain(null, inEnglish).flatMap(({of, word}) => (of === 'answer' ? [word] : []))
  expect(words.filter((word) => !new RegExp(`(?<![\\w-])${word}(?![\\w-])`).test(source))).toEqual([])
})
