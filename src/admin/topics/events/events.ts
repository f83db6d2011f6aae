/**
 * The events of a cluster in one stream: changes of the metadata (`metadata-events.ts`), role changes in raft groups
 * (`role-events.ts`), and the steps of plans that run on this machine.
 *
 * Masters and servers record leaders, members and leases in the metadata, so a real Vearch has the same events. After
 * an interruption the stream resumes without losing events. If the store has compacted some of them, an event says so.
 */

import {sentence} from '../../../entity/sentence.js'
import type {Clock} from '../../../env/clock.js'
import {notFound} from '../../../errors/coded-error.js'
import {Keys} from '../../../meta/keys.js'
import type {MetaReading} from '../../../meta/reading.js'
import {type Catalogue, messageText} from '../../messages/message.js'
import {planJournal} from '../../plan/apply-plan.js'
import {planStepMessage} from '../../plan/plan.js'
import type {PlanEvent, PlanHistory, PlanJournal} from '../../plan/plan-journal.js'
import {revisionBefore} from '../../session/revision-at.js'
import type {Session} from '../../session/session.js'
import type {ClusterEvent, EventKind} from '../../snapshot/cluster-event.js'
import {namesServers} from '../../snapshot/collect-snapshot.js'
import {metaChanges} from '../meta/watching.js'
import {merged} from './merged.js'
import {happenings} from './metadata-events.js'
import {oldestReading} from './oldest-reading.js'
import {roleEvents} from './role-events.js'

/** The first revision to report, a period up to now, or everything that the store still has. */
export type EventsSince = number | {readonly agoMs: number} | 'all'

export interface EventOptions {
  /** Empty for all kinds. */
  readonly kinds: readonly EventKind[]
  /** Null for new events only. */
  readonly since: EventsSince | null
  readonly catalogue: Catalogue
  readonly signal: AbortSignal
}

/** Ends when the signal is aborted. */
export async function* clusterEvents(session: Session, options: EventOptions): AsyncGenerator<ClusterEvent> {
  const {kinds, catalogue} = options
  const isWanted = ({kind}: ClusterEvent) => kinds.length === 0 || kind === 'history' || kinds.includes(kind)
  const {snapshot} = session.target
  if (snapshot !== null) {
    yield* (await capturedEvents(session, snapshot, options.since)).filter(isWanted)
    return
  }
  const journal = await planJournal(session)
  const {clock} = session.env
  const withRoles = namesServers(session) && (kinds.length === 0 || kinds.includes('role'))
  const streams = (signal: AbortSignal) => [
    metadataEvents(session, {...options, signal}),
    planEvents(journal, {catalogue, clock, signal}),
    ...(withRoles ? [roleEvents(session, signal)] : []),
  ]
  for await (const event of merged(options.signal, streams)) {
    if (isWanted(event)) yield event
  }
}

/** Returns the events in a bundle that a capture made. Errors: NOT_FOUND for any other file. */
async function capturedEvents(session: Session, path: string, since: EventsSince | null): Promise<ClusterEvent[]> {
  const {captureIn} = await import('../debug/capture/captured-timeline.js')
  const {captured} = await captureIn(session, path)
  const events = captured.samples.flatMap((sample) => sample.events)
  if (since === null || since === 'all') return events
  if (typeof since === 'number') return events.filter(({revision}) => revision === null || revision >= since)
  const fromMs = session.env.clock.wallMs() - since.agoMs
  return events.filter(({at}) => at === null || Date.parse(at) >= fromMs)
}

async function* metadataEvents(session: Session, {since: wanted, signal}: EventOptions): AsyncGenerator<ClusterEvent> {
  const since = wanted !== null && typeof wanted === 'object' ? await firstRevision(session, wanted.agoMs) : wanted
  const [store, cluster] = await Promise.all([session.watched(), session.cluster()])
  const keys = new Keys(cluster)
  const wallMs = () => session.env.clock.wallMs()
  const begin = since === null ? null : await readingBefore(session, since)
  let reported = begin?.revision ?? (await store.status({signal})).revision
  if (since !== null && since !== 'all' && reported >= since)
    yield lost(since, reported + 1, 'events continue from there')
  const options = {keys, kind: null, signal, since: begin, wallMs}
  for await (const {at, event, revision, changes} of metaChanges(store, options)) {
    if (event === 'resumed')
      yield {...lost(reported + 1, revision, 'the changes in between are shown as one difference'), at}
    for (const change of changes) {
      for (const happening of happenings(keys, change)) yield {at, revision: change.revision, ...happening}
    }
    reported = revision
  }
}

async function firstRevision(session: Session, agoMs: number): Promise<number | 'all'> {
  const journal = await (await session.journal()).changes()
  const timeMs = session.env.clock.wallMs() - agoMs
  const before = await revisionBefore({timeMs, readingAt: (at) => session.readingAt(at), journal})
  return before === null ? 'all' : before + 1
}

/** Reports a range of revisions whose events are missing. */
function lost(from: number, to: number, remark: string): ClusterEvent {
  const change = `etcd has compacted the history up to revision ${to}; ${remark}`
  return {at: null, revision: to, kind: 'history', subject: `revision ${from}`, change}
}

/**
 * Reads the metadata as it was before revision `since`, or at the oldest revision that the store still has. Errors:
 * NOT_FOUND for a future revision.
 */
async function readingBefore(session: Session, since: number | 'all'): Promise<MetaReading> {
  const {revision: now} = await (await session.observed()).status({signal: session.signal})
  if (since === 'all') return oldestReading(session, {from: 1, to: now})
  if (since > now + 1) {
    throw notFound(sentence`revision ${since} does not exist yet`, sentence`the latest revision is ${now}`)
  }
  return oldestReading(session, {from: since - 1, to: now})
}

/** Other processes write the plans as files on this machine, so the files are polled. */
const pollMs = 1_000

export interface PlanEventOptions extends Pick<EventOptions, 'catalogue' | 'signal'> {
  readonly clock: Pick<Clock, 'sleep'>
}

/** Yields new events of all plans, until the signal is aborted. */
export async function* planEvents(
  journal: Pick<PlanJournal, 'list'>,
  {catalogue, clock, signal}: PlanEventOptions,
): AsyncGenerator<ClusterEvent> {
  const reported = new Map((await journal.list()).map(({plan, events}) => [plan.id, events.length]))
  while (!signal.aborted) {
    await clock.sleep(pollMs, signal).catch(() => {})
    if (signal.aborted) return
    for (const history of await journal.list()) {
      const {plan, events} = history
      for (const event of events.slice(reported.get(plan.id) ?? 0)) yield planEvent(history, event, catalogue)
      reported.set(plan.id, events.length)
    }
  }
}

function planEvent({plan}: PlanHistory, event: PlanEvent, catalogue: Catalogue): ClusterEvent {
  const step = plan.steps[event.step]
  const which =
    step === undefined ? '' : ` ${event.step + 1}/${plan.steps.length} ${messageText(planStepMessage(step), catalogue)}`
  const change = `${event.event}${which}${whyOf(event)}`
  return {at: event.at, revision: null, kind: 'plan', subject: `plan ${plan.id} ${plan.action}`, change}
}

function whyOf(event: PlanEvent): string {
  if (event.event === 'failed') return `: ${event.reason} (${event.outcome})`
  return event.event === 'paused' && event.reason !== null ? `: ${event.reason}` : ''
}
