/** Injects a fault at every call that a partition server makes to its disk, and at every failpoint of its code. */
import {afterAll, describe, expect, it} from 'vitest'
import type {FailpointSite} from '../../../src/env/failpoints.js'
import {reportFigures} from '../../harness/figures.js'
import {everySite} from '../../harness/sim-failpoints.js'
import {Sweep} from './sweep.js'

const seed = Number(process.env.SEED ?? 1)
const hitsMin = 20
/** The failpoints that a server without other members does not reach, with the test that covers each. */
const coveredElsewhere: Partial<Record<FailpointSite, string>> = {
  'snapshot.send.before': 'a leader with members that lag: the simulator',
  'snapshot.list.before': 'a leader with members that lag: the simulator',
  'leadership.transfer.before': 'a leader with a successor: the simulator',
  'meta.transaction.before': 'metadata: test/meta/failpoints.test.ts',
  'meta.transaction.after': 'metadata: test/meta/failpoints.test.ts',
  'meta.ids.before': 'metadata: test/meta/failpoints.test.ts',
  'meta.ids.after': 'metadata: test/meta/failpoints.test.ts',
}

describe('a partition server', {timeout: 900_000}, () => {
  const sweep = new Sweep(seed)
  afterAll(() => {
    const {points, pointsInAll} = sweep
    reportFigures('sweep', {points: {part: points, of: pointsInAll}, visited: points})
  })

  // `crash after` one call differs from `crash before` the next only by what was acknowledged in between. A torn call has
  // the whole effect of one or a part, and only writes and syncs of files have parts. The soak test covers the rest.
  it('keeps every acknowledged write and no refused one, whichever disk call the power fails at', async () => {
    await sweep.everyCall(['crash before', 'crash torn'], (kind, call) => {
      return kind !== 'crash torn' || /^(?:write|sync) \//.test(call)
    })
    expect(sweep.failures).toEqual([])
  })

  it('keeps them when any disk call fails or finds the disk full', async () => {
    await sweep.everyCall(['EIO', 'ENOSPC'], (kind, call) => {
      return kind !== 'ENOSPC' || /^(?:create|write|make|rename) /.test(call)
    })
    expect(sweep.failures).toEqual([])
  })

  it('keeps them when the process ends or an error is thrown at any failpoint', async () => {
    await sweep.everySite()
    expect(sweep.failures).toEqual([])
  })

  // With these seeds, an operation follows a change of the members at once.
  it.each([9, 13, 4711])('keeps them without a fault (seed %i)', (other) => new Sweep(other).everyCall([]))

  it('reaches every failpoint', () => {
    const rarely = everySite.filter(
      (site) => (sweep.hits.get(site) ?? 0) < hitsMin && coveredElsewhere[site] === undefined,
    )
    expect(rarely).toEqual([])
  })
})
