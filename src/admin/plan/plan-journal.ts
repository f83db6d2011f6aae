/**
 * Stores plans and their progress. Each plan has a file, `<directory>/<id>.jsonl`. Its first line is the plan, and
 * every further line is an event, which is fsynced before the run continues.
 *
 * If a crash leaves an incomplete line, that line and all after it are dropped. This is safe, because the step either
 * had not begun or is checked again when the plan is resumed.
 */

import {isUtf8} from 'node:buffer'
import {join} from 'node:path'
import {encodeJson, jsonOrNull, stringifyJson} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import {type Disk, withFile, writeSynced} from '../../env/disk.js'
import {isIdentityAlive, ownIdentity} from '../../env/process/process-info.js'
import {notFound} from '../../errors/coded-error.js'
import {objectOrNull, wholeLines} from '../session/loose-json.js'
import type {Plan} from './plan.js'

export type UndatedPlanEvent =
  /** `by` is the process that applies the plan; journals of earlier versions do not have it. */
  | {readonly event: 'begun' | 'done'; readonly step: number; readonly by?: string}
  /** `outcome` tells whether the step may have happened nevertheless. */
  | {readonly event: 'failed'; readonly step: number; readonly outcome: 'rejected' | 'unknown'; readonly reason: string}
  | {readonly event: 'cancelled' | 'verified'; readonly step: number}
  /** Paused before the step `step`. `reason` is null if the requested number of steps was done. */
  | {readonly event: 'paused'; readonly step: number; readonly reason: string | null}

export type PlanEvent = UndatedPlanEvent & {readonly at: string}

/** `interrupted`: the process that applied it has died. */
export type PlanState = 'new' | 'running' | 'interrupted' | 'paused' | 'failed' | 'cancelled' | 'applied'

export interface PlanHistory {
  readonly plan: Plan
  readonly events: readonly PlanEvent[]
  readonly state: PlanState
  /** The number of steps that are done, which is also the index of the next one. */
  readonly done: number
}

/** Whether the first step that is not done has begun, so that it may have happened. */
export function hasBegunNext({events, done}: PlanHistory): boolean {
  return events.some(({event, step}) => event === 'begun' && step === done)
}

/** The directory for the plans of one cluster. */
export function planDirectory(stateDirectory: string, cluster: string): string {
  return join(stateDirectory, `plans-${encodeURIComponent(cluster)}`)
}

export class PlanJournal {
  constructor(
    private readonly disk: Disk,
    private readonly directory: string,
  ) {}

  /** Stores the plan. If it is already stored, its history is kept. */
  async keep(plan: Plan): Promise<PlanHistory> {
    const known = await this.find(plan.id)
    if (known !== null) return known
    await this.disk.makeDirectory(this.directory)
    await this.#append(plan.id, plan)
    await this.disk.syncDirectory(this.directory)
    return historyOf(plan, [])
  }

  /** Errors: NOT_FOUND. */
  async read(id: string): Promise<PlanHistory> {
    const history = await this.find(id)
    if (history !== null) return history
    throw notFound(
      sentence`plan ${id} does not exist in ${this.directory}`,
      sentence`for the plans of this machine: vearchctl plan list. For one of another machine: vearchctl tasks list, or run its command again, which plans what is left`,
    )
  }

  async find(id: string): Promise<PlanHistory | null> {
    if (!/^p[0-9a-f]{1,40}$/.test(id)) return null
    const bytes = await this.disk.readFile(this.#path(id))
    if (bytes === null) return null
    const [plan, ...events] = wholeLines(bytes, readLine).lines
    if (plan?.kind !== 'Plan') return null
    const history = historyOf(plan as unknown as Plan, events as unknown as PlanEvent[])
    const last = history.events.at(-1)
    const by = last !== undefined && 'by' in last ? (last.by ?? '') : ''
    return history.state === 'running' && !(await isIdentityAlive(by)) ? {...history, state: 'interrupted'} : history
  }

  /** Oldest first. */
  async list(): Promise<PlanHistory[]> {
    const ids = (await this.disk.list(this.directory)).flatMap((name) => /^(p[0-9a-f]+)\.jsonl$/.exec(name)?.[1] ?? [])
    const histories: PlanHistory[] = []
    for (const id of ids) {
      const history = await this.find(id)
      if (history !== null) histories.push(history)
    }
    return histories.sort((a, b) => (a.plan.madeAt < b.plan.madeAt ? -1 : 1))
  }

  /** Stores the doctor's findings at the time when the plan was made. Later calls for the same plan do nothing. */
  async keepFindings(id: string, findings: readonly string[]): Promise<void> {
    if ((await this.findings(id)) !== null) return
    const content = encodeJson(findings.slice(0, findingsMax))
    await writeSynced(this.disk, this.#findingsPath(id), content)
  }

  /** Null if no findings were stored, or if a crash cut the file off. */
  async findings(id: string): Promise<readonly string[] | null> {
    const bytes = await this.disk.readFile(this.#findingsPath(id))
    const findings = bytes !== null && isUtf8(bytes) ? jsonOrNull(bytes) : null
    return Array.isArray(findings) ? findings.map(String) : null
  }

  async record(id: string, event: PlanEvent): Promise<void> {
    const isProgress = event.event === 'begun' || event.event === 'done'
    await this.#append(id, isProgress ? {...event, by: await ownIdentity()} : event)
  }

  #findingsPath(id: string): string {
    return join(this.directory, `${id}.findings.json`)
  }

  #path(id: string): string {
    return join(this.directory, `${id}.jsonl`)
  }

  /** Appends after the last complete line, and overwrites an incomplete one that a crash left. */
  async #append(id: string, line: unknown): Promise<void> {
    const path = this.#path(id)
    const kept = (await this.disk.readFile(path)) ?? new Uint8Array()
    const {end} = wholeLines(kept, readLine)
    await withFile(this.disk, path, {create: true}, async (file) => {
      if (end < kept.length) await file.truncate(end)
      await file.write(new TextEncoder().encode(`${stringifyJson(line)}\n`), end)
      await file.sync()
    })
  }
}

/** Findings beyond this limit are not stored, so they later count as new. */
const findingsMax = 10_000

function readLine(bytes: Uint8Array): Readonly<Record<string, unknown>> | null {
  const line = isUtf8(bytes) ? objectOrNull(bytes) : null
  return line !== null && ('event' in line || 'kind' in line) ? line : null
}

function historyOf(plan: Plan, events: readonly PlanEvent[]): PlanHistory {
  const done = new Set(events.flatMap(({event, step}) => (event === 'done' ? [step] : [])))
  let count = 0
  while (done.has(count)) count++
  return {plan, events, state: stateOf(events), done: count}
}

function stateOf(events: readonly PlanEvent[]): PlanState {
  const last = events.at(-1)?.event
  if (last === undefined) return 'new'
  if (last === 'failed' || last === 'cancelled' || last === 'paused') return last
  return last === 'verified' ? 'applied' : 'running'
}
