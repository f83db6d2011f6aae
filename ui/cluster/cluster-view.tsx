/** The cluster as it is now: its health, its servers with their replicas, what the doctor found, and what is changing. */
import type {ClusterOverview, ShownChange, ShownFinding} from '../../src/admin/topics/console/cluster-overview.js'
import {Refusal} from '../api.js'
import {Command, Failure, Figure, isAccountRefusal, messageOf, Reasons, usePolled} from '../parts.js'
import {currentLanguage, number, t, total, type Word} from '../words.js'
import {ServerOverviews} from './server-overviews.js'

/** The router takes a new overview less often if the cluster is large. */
const overviewEveryMs = 2_000

export function ClusterView() {
  const {value: overview, failure} = usePolled<ClusterOverview>(`ui/cluster?lang=${currentLanguage()}`, overviewEveryMs)
  const doctor = !isAccountRefusal(failure) && <Command text="vearchctl doctor" />
  // With any other status, the answer is about the account or comes from a proxy.
  const lacksMetadata = failure instanceof Refusal && failure.status === 500 && !failure.isForAccount
  const cause = lacksMetadata && <p>{t('The router cannot read the metadata. Check that the masters run.')}</p>
  if (overview === null) {
    if (failure === null) return <p class="waiting">{t('Looking at the cluster…')}</p>
    return (
      <>
        <Failure reason={failure} />
        {cause}
        {doctor || <a href="#/data">{t('Search a space')}</a>}
      </>
    )
  }
  const isOld = failure !== null
  const time = new Date(overview.takenAt).toLocaleString()
  return (
    <>
      {isOld && (
        <div class="card">
          <p class="failure" role="alert">
            {t('This was the state at {time}. There is no newer one: {reason}', {time, reason: messageOf(failure)})}
          </p>
          {cause}
          {!overview.isConfined && doctor}
        </div>
      )}
      <div class={isOld ? 'overview old' : 'overview'}>
        <Health overview={overview} isOld={isOld} />
        <ServerOverviews overview={overview} />
        <div class="columns">
          {!overview.isConfined && <Findings findings={overview.findings} />}
          <div>
            <Changes changes={overview.changes} />
            {!overview.isConfined && <Processes overview={overview} isOld={isOld} />}
          </div>
        </div>
      </div>
    </>
  )
}

const headlines: Readonly<Record<ClusterOverview['health']['word'], Word>> = {
  OK: 'All is well',
  DEGRADED: 'It works, but not everything is well',
  CRITICAL: 'Some data cannot be written or read',
  UNKNOWN: 'The state is not known',
}

interface Props {
  readonly overview: ClusterOverview
  /** The last request for a newer overview has failed. */
  readonly isOld: boolean
}

function Health({overview, isOld}: Props) {
  const {health, cluster, isConfined, docs, nodes, partitions} = overview
  const {reasons, writable} = health
  const word = isOld ? 'UNKNOWN' : health.word
  const rates = nodes.flatMap(({requestsPerSecond}) => requestsPerSecond ?? [])
  const requests = rates.reduce((sum, rate) => sum + rate, 0)
  const lacksCounts = partitions.some(({space, docs}) => space !== undefined && docs === null)
  const up = nodes.filter(({state}) => state === 'up').length
  return (
    <section class={`health ${word.toLowerCase()}`} aria-labelledby="headline">
      <div class="says">
        <p class="cluster">{isConfined ? t('Your spaces in {cluster}', {cluster}) : cluster}</p>
        <h1 id="headline" aria-live="polite">
          {t(headlines[word])}
        </h1>
        <Reasons reasons={reasons} />
      </div>
      <dl class="figures">
        <Figure
          word="Documents"
          value={docs === null && partitions.length > 0 ? '–' : total(number(docs ?? 0), lacksCounts)}
        />
        <Figure
          word="Partitions"
          value={number(partitions.length)}
          remark={t('{count} of {of} writable', {count: number(writable.count), of: number(writable.of)})}
        />
        <Figure
          word="Servers"
          value={String(nodes.length)}
          remark={t('{count} of {of} up', {count: up, of: nodes.length})}
        />
        {!isConfined && (
          <Figure
            word="Requests per second"
            value={rates.length === 0 ? '–' : number(Math.round(requests * 10) / 10)}
          />
        )}
      </dl>
    </section>
  )
}

function Findings({findings}: {readonly findings: readonly ShownFinding[]}) {
  return (
    <section class="card" aria-labelledby="findings">
      <h2 id="findings">{t('What the doctor says')}</h2>
      {findings.length === 0 && <p class="calm">{t('Nothing is wrong.')}</p>}
      <ul class="findings">
        {findings.map(({code, severity, title, count, examples}) => (
          <li key={`${code} ${severity}`}>
            <h3>
              <span class={`badge ${severity}`}>{t(severity)}</span> {title}{' '}
              {count > 1 && <small>×{number(count)}</small>}
            </h3>
            <ul>
              {examples.map(({subject, text, next}, at) => (
                <li key={subject}>
                  <p>
                    {subject}: <span class="fine">{text}</span>
                  </p>
                  {examples[at + 1]?.next !== next && <Command text={next} />}
                </li>
              ))}
            </ul>
            {count > examples.length && (
              <p class="fine">
                {t('and {count} more', {count: number(count - examples.length)})}:{' '}
                <Command text={`vearchctl doctor ${code}`} />
              </p>
            )}
          </li>
        ))}
      </ul>
    </section>
  )
}

function Changes({changes}: {readonly changes: readonly ShownChange[]}) {
  return (
    <section class="card" aria-labelledby="changes">
      <h2 id="changes">{t('Changes under way')}</h2>
      {changes.length === 0 && <p class="calm">{t('There are none.')}</p>}
      <ul class="findings">
        {changes.map((change) => (
          <li key={`${change.kind} ${change.partition} ${change.space}`}>
            <p>{changeText(change)}</p>
            <p class="fine">
              {t('step: {step}', {step: change.step})}
              {change.waitsFor ? ` – ${change.waitsFor}` : ''}
            </p>
            <Command text={change.command} />
          </li>
        ))}
      </ul>
    </section>
  )
}

function changeText({kind, partition, space, add, remove}: ShownChange): string {
  if (kind === 'partitions') return t('The partitions of {space} are being changed', {space})
  const values = {id: partition ?? '', space, from: remove ?? '', to: add ?? ''}
  if (add === undefined) return t('Partition {id} of {space} leaves server {from}', values)
  if (remove === undefined) return t('Partition {id} of {space} gets a replica on server {to}', values)
  return t('Partition {id} of {space} moves from server {from} to server {to}', values)
}

function Processes({overview: {masters, routers}, isOld}: Props) {
  const groups = [
    ['Masters', masters],
    ['Routers', routers],
  ] as const
  return (
    <section class="card processes">
      {groups.map(([word, processes]) => (
        <div key={word}>
          <h2>{t(word)}</h2>
          <ul>
            {processes.map(({address, name, fault}) => (
              <li key={address} class={fault === undefined ? 'well' : 'ill'}>
                {name !== undefined && <b>{name} </b>}
                {address.replace(/^https?:\/\//, '')}{' '}
                <small title={fault}>{t(isOld ? 'unknown' : fault === undefined ? 'up' : 'no answer')}</small>
              </li>
            ))}
          </ul>
        </div>
      ))}
    </section>
  )
}
