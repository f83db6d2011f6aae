/** Plans that repair many findings at once, and the findings that are new since a plan. */
import {expect, test} from 'vitest'
import {diagnose} from '../../../src/admin/diagnosis/diagnose.js'
import {findingText} from '../../../src/admin/diagnosis/finding.js'
import {messageText} from '../../../src/admin/messages/message.js'
import {baselineOf} from '../../../src/admin/plan/news.js'
import {planDrain} from '../../../src/admin/plan/node-plans.js'
import {type Plan, planStepMessage} from '../../../src/admin/plan/plan.js'
import {PlanJournal} from '../../../src/admin/plan/plan-journal.js'
import {planRepairs} from '../../../src/admin/plan/repair.js'
import {simulatePlan} from '../../../src/admin/plan/simulation.js'
import {nodeId} from '../../../src/entity/ids.js'
import {SeededRandom} from '../../harness/random.js'
import {SimDisk} from '../../harness/sim-disk.js'
import {fixture, keys} from '../cluster-fixture.js'

const steps = ({steps}: Plan) => steps.map((step) => messageText(planStepMessage(step)))
const blocked = ({blocked}: Plan) => blocked.map((reason) => messageText(reason))
const names = (snapshot = fixture()) => diagnose(snapshot).findings.map(findingText)

test('one plan repairs everything repairable, changes replicas last, and lists what it leaves', () => {
  const snapshot = fixture((cluster) => {
    cluster.editPartition(1, {leader_name: 3})
    cluster.fail(3)
    cluster.records.set(keys.alias('lost'), {name: 'lost', db_name: 'web', space_name: 'gone'})
    cluster.records.set(keys.sequence('space'), '0')
  })
  const {findings} = diagnose(snapshot)
  const plan = planRepairs(snapshot, findings, {action: 'test'})
  expect(steps(plan)).toEqual([
    expect.stringContaining(keys.sequence('space')),
    expect.stringContaining('/partition/1'),
    expect.stringContaining('/alias/lost'),
    'move the replica of partition 1 from node 3 to node 4',
    'move the replica of partition 2 from node 3 to node 4',
  ])
  const left = names(simulatePlan(snapshot, plan.steps))
  const cured = findings.map(findingText).filter((text) => !left.includes(text))
  expect(cured).toEqual(expect.arrayContaining(['VC102 partition 1', 'VC114 sequence space', 'VC116 alias lost']))
  expect(blocked(plan).every((reason) => /^VC\d+ .+: ./.test(reason))).toBe(true)
})

test('a finding that no longer exists is left out of the plan', () => {
  const subject = {kind: 'alias', name: 'lost'} as const
  const plan = planRepairs(fixture(), [{code: 'VC116', subject}], {action: 'test'})
  expect([steps(plan), blocked(plan)]).toEqual([[], ['VC116 alias lost: no longer found']])
})

test('findings from before a plan are not reported as new, and those that have disappeared are listed', async () => {
  const lost = (name: string) => [keys.alias(name), {name, db_name: 'web', space_name: 'gone'}] as const
  const before = fixture((cluster) => cluster.records.set(...lost('old')))
  const journal = new PlanJournal(new SimDisk(new SeededRandom(1)), '/state/plans')
  const plan = planDrain(before, nodeId(1))
  await journal.keep(plan)
  await expect(baselineOf(journal, plan.id, before)).rejects.toMatchObject({errorName: 'NOT_FOUND'})
  await journal.keepFindings(plan.id, names(before))
  const after = fixture((cluster) => cluster.records.set(...lost('new')))
  await journal.keepFindings(plan.id, names(after))
  const {known, gone} = await baselineOf(journal, plan.id, after)
  expect(gone).toEqual(['VC116 alias old'])
  expect(diagnose(after, {known}).findings.map(findingText)).toEqual(['VC116 alias new'])
  expect((await journal.list()).map((history) => history.plan.id)).toEqual([plan.id])
})
