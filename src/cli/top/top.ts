/**
 * `top` on a terminal: refreshes a snapshot of the cluster repeatedly and shows it on the screen.
 *
 * - Keys never wait for the cluster. The age of the data is shown beside it. If a refresh fails, the reason is shown and the old
 *   data stays.
 * - All decisions are pure functions: `top-state.ts` for keys, `top-lines.ts` for the content of the screen. `screen.ts` is the
 *   terminal, and this file is the loop between them.
 */

import {once} from 'node:events'
import {healthOf} from '../../admin/diagnosis/health/health.js'
import {type Catalogue, messageText} from '../../admin/messages/message.js'
import {type ClusterSnapshot, originOf} from '../../admin/snapshot/cluster-snapshot.js'
import {nodeCard} from '../../admin/topics/nodes/node-card.js'
import {processCard} from '../../admin/topics/nodes/process-card.js'
import {partitionCard} from '../../admin/topics/partitions/partition-card.js'
import type {RouterFigures} from '../../admin/topics/requests/rate-figures.js'
import {nodeId, partitionId} from '../../entity/ids.js'
import {type Clock, nextTurn} from '../../env/clock.js'
import {CodedError} from '../../errors/coded-error.js'
import {errorText, failureOf} from '../output/failure.js'
import {render} from '../output/render.js'
import {filterRows, sortRows} from '../output/row-fields.js'
import type {View} from '../output/view.js'
import {nodeCardText, processCardText} from '../views/node-card-view.js'
import {replicaView} from '../views/replica-view.js'
import type {Words} from '../words.js'
import {Screen, type ScreenOptions} from './screen.js'
import {type TopSummary, topLines} from './top-lines.js'
import {firstState, type OpenedRow, pressed, type RowOrder, type TopPane, type TopState} from './top-state.js'
import {paneRows, paneView} from './top-views.js'

export interface TopReading {
  readonly snapshot: ClusterSnapshot
  readonly routers: readonly RouterFigures[]
}

export interface TopOptions {
  readonly terminal: Pick<ScreenOptions, 'stdin' | 'stdout'>
  readCluster(signal: AbortSignal): Promise<TopReading>
  readonly everyMs: number
  readonly clock: Clock
  /** Ends the display. */
  readonly interrupt: AbortSignal
  readonly pane: TopPane
  /** Values of `--sort` and `--filter`, for the first pane. */
  readonly sort: string | null
  readonly filter: string | null
  readonly colors: boolean
  readonly words: Words
}

/** The age is repainted this often. */
const ageEveryMs = 1_000

/** Resolves when the user leaves. Errors: USAGE for an unknown column. */
export async function runTop(options: TopOptions): Promise<void> {
  const {default: widthOf} = await import('string-width')
  // checked before the screen opens, which would hide the error
  if (options.sort !== null) sortRows([], paneView(options.pane), options.sort)
  await new Top(options, widthOf).run()
}

interface Seen extends TopReading {
  readonly summary: TopSummary
  readonly atMs: number
}

class Top {
  #state: TopState
  #seen: Seen | null = null
  #fault: string | null = null
  #page = 1
  /** Rows are sorted once for each snapshot and order. */
  #arranged: {readonly of: readonly unknown[]; readonly rows: readonly unknown[]} = {of: [null], rows: []}
  /** Collected once for each snapshot and row. */
  #details: {readonly of: Seen; readonly row: OpenedRow; readonly lines: readonly string[]} | null = null
  #failure: unknown = null
  readonly #left = new AbortController()
  #wake = new AbortController()
  readonly #screen: Screen

  constructor(
    private readonly options: TopOptions,
    private readonly widthOf: (text: string) => number,
  ) {
    this.#state = firstState(options.pane, orderOf(options.sort))
    this.#screen = new Screen({
      ...options.terminal,
      onKey: (key) => {
        const before = this.#state
        this.#state = pressed(before, key, {
          rows: this.#arranged.rows.length,
          page: this.#page,
          columns: sortableColumns(this.#view),
          nameAt: (index) => this.#nameAt(index),
        })
        if (this.#state.hasLeft) this.#left.abort()
        // after a pause the user wants current data
        if (before.isPaused && !this.#state.isPaused) this.#wake.abort()
        this.#paint()
      },
      onResize: () => this.#paint(),
      onEnd: () => this.#left.abort(),
    })
  }

  async run(): Promise<void> {
    const signal = AbortSignal.any([this.#left.signal, this.options.interrupt])
    this.#screen.open()
    try {
      this.#paint()
      const running = Promise.all([this.#refresh(signal), this.#repaintAge(signal)])
      if (!signal.aborted) await once(signal, 'abort')
      this.#screen.close()
      // a refresh that is still running would reopen the connections that the command closes
      await running
    } finally {
      this.#screen.close()
    }
    if (this.#failure !== null) throw this.#failure
  }

  async #refresh(signal: AbortSignal): Promise<void> {
    const {clock, everyMs} = this.options
    while (!signal.aborted) {
      const startedAtMs = clock.nowMs()
      if (!this.#state.isPaused) await this.#collect(signal)
      this.#wake = new AbortController()
      // if a refresh takes long, the pause is as long, so that the cluster is not asked constantly
      const pauseMs = Math.max(everyMs, clock.nowMs() - startedAtMs)
      await clock.sleep(pauseMs, AbortSignal.any([signal, this.#wake.signal])).catch(() => {})
    }
  }

  async #collect(signal: AbortSignal): Promise<void> {
    const {readCluster, clock, words} = this.options
    const atMs = clock.nowMs()
    try {
      const {snapshot, routers} = await readCluster(signal)
      // the user paused to read the current content
      if (this.#state.isPaused) return
      // with a hundred thousand partitions each of these steps takes time, so keys are handled in between
      await nextTurn(clock)
      const health = healthOf(snapshot)
      await nextTurn(clock)
      const [first] = health.reasons
      const reason = first === undefined ? null : messageText(first, words.catalogue)
      const summary = {cluster: snapshot.metadata.keys.cluster, place: originOf(snapshot), health, reason}
      this.#seen = {snapshot, routers, summary, atMs}
      this.#fault = null
    } catch (thrown) {
      this.#fault = errorText(failureOf(thrown, words), words)
    }
    this.#paint()
  }

  async #repaintAge(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.options.clock.sleep(ageEveryMs, signal).catch(() => {})
      this.#paint()
    }
  }

  #paint(): void {
    if (this.#left.signal.aborted) return
    try {
      const {clock, colors, words} = this.options
      const seen = this.#seen
      const {lines, page} = topLines({
        state: this.#state,
        summary: seen?.summary ?? null,
        ageSeconds: seen === null ? 0 : Math.floor((clock.nowMs() - seen.atMs) / 1_000),
        fault: this.#fault,
        rows: this.#rows(),
        view: this.#view,
        details: this.#detailsNow(),
        size: this.#screen.size,
        say: words.say,
        colors,
        widthOf: this.widthOf,
      })
      this.#page = page
      this.#screen.paint(lines)
    } catch (thrown) {
      this.#fail(thrown)
    }
  }

  #nameAt(index: number): string | null {
    const row = this.#arranged.rows[index]
    return row === undefined ? null : this.#view.name(row)
  }

  /** Returns the lines of the same row in the last snapshot while those of the current one are made. */
  #detailsNow(): readonly string[] {
    const {opened: row} = this.#state
    const seen = this.#seen
    if (row === null || seen === null) return []
    const known = this.#details
    const isSame = known?.row.pane === row.pane && known.row.name === row.name
    if (isSame && known.of === seen) return known.lines
    const fresh = {of: seen, row, lines: isSame ? known.lines : []}
    this.#details = fresh
    const source = {snapshot: seen.snapshot, catalogue: this.options.words.catalogue, width: this.#screen.size.columns}
    void rowDetail(row, source).then(
      (found) => {
        // the user may have opened another row in the meantime
        if (this.#details !== fresh) return
        this.#details = {...fresh, lines: found}
        this.#paint()
      },
      (thrown: unknown) => this.#fail(thrown),
    )
    return fresh.lines
  }

  #fail(thrown: unknown): void {
    this.#failure = thrown
    this.#left.abort(thrown)
  }

  get #view(): View<unknown> {
    return paneView(this.#state.pane)
  }

  #rows(): readonly unknown[] {
    const {pane, orders} = this.#state
    const of = [this.#seen, pane, orders[pane]]
    if (this.#arranged.of.every((each, at) => each === of[at])) return this.#arranged.rows
    if (this.#seen === null) return []
    const {filter, pane: firstPane} = this.options
    const order = orders[pane]
    const {rows, view} = paneRows(pane, this.#seen.snapshot, this.#seen.routers)
    const kept = filter !== null && pane === firstPane ? filterRows(rows, view, filter) : rows
    const direction = order?.isDescending === true ? 'desc' : 'asc'
    this.#arranged = {of, rows: order === null ? kept : sortRows(kept, view, `${order.column}:${direction}`)}
    return this.#arranged.rows
  }
}

function orderOf(sort: string | null): RowOrder {
  if (sort === null) return null
  const [column = '', direction] = sort.split(':')
  return {column, isDescending: direction === 'desc'}
}

const sortableColumns = ({columns}: View<unknown>): string[] =>
  Object.entries(columns).flatMap(([name, {wide}]) => (wide === true ? [] : [name]))

/** The lines that Enter opens for a row: what `node show` and `partitions show` print about it. */
export interface DetailSource {
  readonly snapshot: ClusterSnapshot
  readonly catalogue: Catalogue
  /** Columns of the screen. */
  readonly width: number
}

/** If the row has disappeared since it was opened, says so. */
export async function rowDetail(row: OpenedRow, source: DetailSource): Promise<readonly string[]> {
  try {
    const text = row.pane === 'partitions' ? await partitionText(row, source) : nodeText(row, source)
    return text.trimEnd().split('\n')
  } catch (thrown) {
    if (thrown instanceof CodedError) return [thrown.detail]
    throw thrown
  }
}

function nodeText({pane, name}: OpenedRow, {snapshot, catalogue}: DetailSource): string {
  if (pane !== 'nodes') return processCardText(processCard(snapshot, name), catalogue)
  return nodeCardText(nodeCard(snapshot, nodeId(Number(name))), catalogue)
}

async function partitionText({name}: OpenedRow, {snapshot, catalogue, width}: DetailSource): Promise<string> {
  const {rows, warnings} = partitionCard(snapshot, partitionId(Number(name)), catalogue)
  const options = {format: 'table', columns: null, headers: true, colors: false, width} as const
  return [...warnings, await render(rows, replicaView, options)].join('\n')
}
