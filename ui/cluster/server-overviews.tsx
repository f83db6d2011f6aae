/**
 * Every server with a square for each of its replicas, in the same order everywhere. Pointing at a square, or naming a
 * partition, shows all replicas of that partition.
 */
import {useMemo, useState} from 'preact/hooks'
import type {
  ClusterOverview,
  ReplicaMark,
  ShownNode,
  ShownPartition,
} from '../../src/admin/topics/console/cluster-overview.js'
import {number, t} from '../words.js'
import {ReplicaCanvas} from './replica-canvas.js'

export interface Tile {
  readonly partition: ShownPartition
  readonly mark: ReplicaMark
}

/** Servers are yellow from this far below the limit, as in the doctor's findings. */
const warnBefore = 0.1

const marks: readonly ReplicaMark[] = ['leader', 'follower', 'behind', 'fault', 'unknown']

export function ServerOverviews({overview}: {readonly overview: ClusterOverview}) {
  const [chosen, setChosen] = useState<number | null>(null)
  const [pointed, setPointed] = useState<number | null>(null)
  const tiles = useMemo(() => tilesByNode(overview), [overview])
  const shown = pointed ?? chosen
  const partition = overview.partitions.find(({id}) => id === shown)
  return (
    <section aria-labelledby="replicas">
      <div class="title">
        <h2 id="replicas">{t('Replicas of each server')}</h2>
        <ul class="legend">
          {marks.map((mark) => (
            <li key={mark} class={mark}>
              {t(mark)}
            </li>
          ))}
        </ul>
        <label class="find">
          {t('Find partition')}
          <input
            type="number"
            min="1"
            value={chosen ?? ''}
            onInput={({currentTarget: {value}}) => setChosen(value === '' ? null : Number(value))}
          />
        </label>
      </div>
      <p class="fine">{t('A square is a replica. It lights up when its partition is written.')}</p>
      <div class="detail" aria-live="polite">
        {shown !== null && (partition === undefined ? t('There is no partition {id}.', {id: shown}) : null)}
        {partition !== undefined && <PartitionDetail partition={partition} spaces={overview.spaces} />}
      </div>
      <ul class={`servers ${overview.nodes.length > 12 ? 'many' : ''}`}>
        {overview.nodes.map((node) => (
          <li key={node.id} class={`server ${node.state}`}>
            <ServerHead node={node} limit={overview.resourceLimit} />
            <ReplicaCanvas
              tiles={tiles.get(node.id) ?? []}
              label={summaryOf(tiles.get(node.id) ?? [])}
              shown={shown}
              onPoint={setPointed}
              onChoose={setChosen}
            />
          </li>
        ))}
      </ul>
    </section>
  )
}

function tilesByNode({partitions}: ClusterOverview): ReadonlyMap<number, readonly Tile[]> {
  const tiles = new Map<number, Tile[]>()
  for (const partition of partitions) {
    for (const [node, mark] of partition.replicas) {
      const known = tiles.get(node)
      if (known === undefined) tiles.set(node, [{partition, mark}])
      else known.push({partition, mark})
    }
  }
  return tiles
}

function summaryOf(tiles: readonly Tile[]): string {
  const count = (wanted: readonly ReplicaMark[]) => tiles.filter(({mark}) => wanted.includes(mark)).length
  return t('{leaders} leader(s), {others} other replica(s), {faults} with a fault', {
    leaders: count(['leader']),
    others: count(['follower', 'behind', 'unknown']),
    faults: count(['fault']),
  })
}

function ServerHead({node, limit}: {readonly node: ShownNode; readonly limit: number}) {
  const {id, state, address, zone, cordoned, disk, memory} = node
  return (
    <header>
      <h3>{t('Server {id}', {id})}</h3>
      <span class="state">{cordoned ? `${t(state)} · ${t('cordoned')}` : t(state)}</span>
      <p class="fine">{[address, zone].filter((part) => part !== null).join(' · ')}</p>
      <Share label={t('disk')} share={disk} limit={limit} />
      <Share label={t('memory')} share={memory} limit={limit} />
    </header>
  )
}

/** Browsers draw a `meter` in red above `high` if its optimum is low, and in yellow between `low` and `high`. */
function Share({label, share, limit}: {readonly label: string; readonly share: number | null; readonly limit: number}) {
  if (share === null) return null
  return (
    <label class="share">
      <span>
        {label} {Math.round(share * 100)}%
      </span>
      <meter min="0" max="1" low={limit - warnBefore} high={limit} optimum={0} value={share} />
    </label>
  )
}

function PartitionDetail({
  partition: {id, space, state, reason, docs, replicas},
  spaces,
}: {
  readonly partition: ShownPartition
  readonly spaces: readonly string[]
}) {
  return (
    <p>
      <b>{t('Partition {id}', {id})}</b> {space !== undefined && t('of {space}', {space: spaces[space] ?? ''})}
      {docs !== null && <span> · {t('{count} document(s)', {count: number(docs)})}</span>}
      {replicas.map(([node, mark, lag]) => (
        <span key={node} class={`chip ${mark}`}>
          {t('server {id}: {mark}', {id: node, mark: t(mark)})}
          {lag !== undefined && ` (${t('{lag} log entries behind', {lag: number(lag)})})`}
        </span>
      ))}
      {state !== undefined && reason !== undefined && <em> {reason}</em>}
    </p>
  )
}
