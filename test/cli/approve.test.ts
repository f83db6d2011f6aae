/** Approval of a change without a terminal. The REPL tests cover approval by a user at a terminal. */
import {beforeAll, expect, test, vi} from 'vitest'
import {overrule, type Proposal, proposal, proposalListing} from '../../src/admin/session/changes/proposal.js'
import {type Approval, approve} from '../../src/cli/input/approve.js'
import {planView} from '../../src/cli/views/plan-view.js'
import {englishWords, wordsFor} from '../../src/cli/words.js'

// The messages to the operator would mix with the output of the test run.
beforeAll(() => void vi.spyOn(process.stderr, 'write').mockReturnValue(true))

const step = {step: 'delete db shop', subject: '/c/db/body/1', before: {name: 'shop'}, after: null}
const harmless = proposal('db rename', [step])
const destructive = proposal('db delete', [step], {isDestructive: true})
const nothingConfirmed: Approval = {
  yes: false,
  confirm: null,
  protectedContext: null,
  cluster: 'c',
  words: englishWords,
}

test.each<[string, Proposal, Partial<Approval>, string | null]>([
  ['a change without --yes', harmless, {}, 'to skip the confirmation, add --yes'],
  ['a change with --yes', harmless, {yes: true}, null],
  ['a destructive change with --yes', destructive, {yes: true}, null],
  [
    'a destructive change in a protected context with --yes only',
    destructive,
    {yes: true, protectedContext: 'prod'},
    'to confirm it, add --confirm c',
  ],
  [
    'a destructive change in a protected context with the name of another cluster',
    destructive,
    {yes: true, confirm: 'd', protectedContext: 'prod'},
    'to confirm it, add --confirm c',
  ],
  [
    'a destructive change in a protected context with the name of the cluster',
    destructive,
    {confirm: 'c', protectedContext: 'prod'},
    null,
  ],
  ['a harmless change in a protected context with --yes', harmless, {yes: true, protectedContext: 'prod'}, null],
])('the approval of %s', async (_, asked, approval, hint) => {
  const answer = approve(asked, {...nothingConfirmed, ...approval})
  if (hint === null) await answer
  else await expect(answer).rejects.toMatchObject({errorName: 'UNCONFIRMED', exitCode: 7, hint})
})

test('the plan names the fields that change in a record, however long it is', async () => {
  const record = {id: 1, fields: 'f'.repeat(100), refresh_interval: 1000}
  const changed = {step: 'change /c/space/1/1', subject: '', before: record, after: {...record, refresh_interval: 2000}}
  const write = vi.mocked(process.stderr.write)
  write.mockClear()
  await approve(proposal('meta put', [changed, step]), {...nothingConfirmed, yes: true})
  expect(write.mock.calls.map(([text]) => text).join('')).toBe(
    '- change /c/space/1/1\n    refresh_interval: 1000 → 2000\n- delete db shop: {"name":"shop"} → –\n',
  )
})

test('a record of a stored plan is shown by the fields that differ, in a question and in a dry run', async () => {
  const changed = {step: 'write /c/partition/1', subject: '', before: '{"id":1,"term":2}', after: '{"id":1,"term":3}'}
  const write = vi.mocked(process.stderr.write)
  write.mockClear()
  await approve(proposal('repair', [changed]), {...nothingConfirmed, yes: true})
  expect(write.mock.calls.map(([text]) => text).join('')).toBe('- write /c/partition/1\n    term: 2 → 3\n')
  expect([planView.columns.before?.get(changed), planView.columns.after?.get(changed)]).toEqual([{term: 2}, {term: 3}])
})

const objected = proposal('partitions remove-replica', [step], {
  objections: [
    {guard: 'quorum', reason: 'partition 1 would have 1 of 3 replicas'},
    {guard: 'leader', reason: 'node 2 leads it'},
  ],
})

test('each guard must be overruled by its own name', () => {
  expect(() => overrule(objected, ['quorum', 'leader'])).not.toThrow()
  expect(() => overrule(objected, ['leader'])).toThrow(
    expect.objectContaining({
      errorName: 'GUARD_FAILED',
      detail: 'partition 1 would have 1 of 3 replicas',
      hint: 'to do it anyway, add --force=quorum',
    }),
  )
})

test('a dry run lists the guards that would refuse the change', () => {
  expect(proposalListing(objected, ['quorum'])).toEqual({
    rows: [step],
    source: null,
    warnings: ['would be refused: node 2 leads it (override with --force=leader)'],
    exit: 'guardFailed',
  })
})

test('a refusal is translated where it is printed, so that its JSON is the same in every language', async () => {
  const words = await wordsFor(['--lang', 'zh'], {})
  await expect(approve(harmless, {...nothingConfirmed, words})).rejects.toMatchObject({
    hint: 'to skip the confirmation, add --yes',
  })
})
