import {expect, test} from 'vitest'
import {nodeId, partitionId} from '../../../src/entity/ids.js'
import type {Diagnosed, Observation} from '../observation.js'
import {DiagnosisChecker} from './diagnosis.js'

const group = partitionId(1)
const clean = {word: 'OK', findings: [], text: []} as const
const reported = {word: 'DEGRADED', findings: ['VC148 node 2'], text: ['VC148 node 2: no contact']} as const

/** A minute with a write in each second and a diagnosis in every fifth. */
function rulesBroken(
  verdict: Pick<Diagnosed, 'word' | 'findings' | 'text'>,
  {writes = () => true, follower = (second) => second, isHealed = false, electsEvery = Infinity, applies}: Truth,
): string[] {
  const stream = Array.from({length: 60}, (_, second): Observation[] => {
    const [atMs, outcome] = [second * 1_000, writes(second) ? 'ok' : 'unknown'] as const
    const replicas = [second, follower(second)].map((applied, at) => ({group, node: nodeId(at + 1), applied}))
    const call = {atMs, kind: 'call', client: 'a', verb: 'upsert', outcome, code: 0, group} as const
    const entry = {atMs, kind: 'applied', group, node: nodeId(2), term: 1, digest: '', writes: []} as const
    if (applies !== undefined && second % 5 === 2) return [call, {...entry, index: applies(second)}]
    if (second % electsEvery === 1) return [call, {atMs, kind: 'led', group, node: nodeId(1), term: second, commit: 0}]
    return second % 5 === 0 ? [call, {atMs, kind: 'diagnosis', ...verdict, replicas, isHealed}] : [call]
  })
  const checker = new DiagnosisChecker()
  return [...new Set(stream.flat().flatMap((one) => checker.observe(one).map(({rule}) => rule)))]
}

interface Truth {
  readonly writes?: (second: number) => boolean
  readonly follower?: (second: number) => number | null
  readonly isHealed?: boolean
  readonly electsEvery?: number
  /** The entry that the follower applies between two diagnoses. */
  readonly applies?: (second: number) => number
}

const [outage, stopped] = [{writes: () => false}, {follower: () => 3}]

test.each([
  ['a healthy cluster', clean, {}, []],
  ['an outage that is reported', reported, outage, []],
  ['an outage while the commands fail', {...clean, word: null}, outage, []],
  ['an outage with health OK', {...reported, word: 'OK'}, outage, ['an outage is reported']],
  ['an outage without a finding', {...reported, findings: []}, outage, ['an outage is reported']],
  ['a short outage', clean, {writes: (second: number) => second > 20}, []],
  ['a follower that is slow', clean, {follower: (second: number) => Math.floor(second / 2)}, []],
  ['a stopped follower that is named', reported, stopped, []],
  ['a stopped follower', clean, stopped, ['a stopped replica is reported']],
  ['a stopped follower whose leaders are all new', clean, {...stopped, electsEvery: 10}, []],
  ['a stopped follower after an election', clean, {...stopped, electsEvery: 20}, ['a stopped replica is reported']],
  ['a closed follower', clean, {follower: () => null}, ['a stopped replica is reported']],
  [
    'a follower that advances, and is closed at each diagnosis',
    clean,
    {follower: () => null, applies: (second: number) => second},
    [],
  ],
  [
    'a closed follower that only replays',
    clean,
    {follower: () => null, applies: () => 1},
    ['a stopped replica is reported'],
  ],
  [
    'a stopped follower, and another node blamed',
    {...reported, text: ['node 21']},
    stopped,
    ['a stopped replica is named'],
  ],
  ['a clean diagnosis after healing', clean, {isHealed: true}, []],
  ['a finding after healing', {...reported, word: 'OK'}, {isHealed: true}, ['clean after healing']],
] as const)('P15 judges %s', (_, verdict, truth, rules) => {
  expect(rulesBroken(verdict, truth)).toEqual(rules)
})
