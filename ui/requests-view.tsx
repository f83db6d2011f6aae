/** What the routers and partition servers are doing, and what was slow. */
import type {RequestRecord, ServedBy} from '../src/entity/request-record.js'
import {Command, Failure, Reasons, ScrollArea, usePolled} from './parts.js'
import {number, t, type Word} from './words.js'

type Served = RequestRecord & ServedBy

interface RequestList {
  readonly requests: readonly Served[]
  /** The processes that did not answer. */
  readonly errors?: readonly (ServedBy & {readonly error: string})[]
}

const readEveryMs = 3_000
const shownMax = 25

export function RequestsView() {
  return (
    <>
      <h1>{t('Requests')}</h1>
      <Requests
        title="Running now"
        path="ui/requests"
        none="None at the moment."
        rank={({ms}) => ms}
        listCommand="vearchctl requests list"
        command={({id}) => `vearchctl requests kill ${id}`}
      />
      <Requests
        title="Slow ones"
        path="ui/requests/slow"
        none="None was slow."
        rank={({since, ms}) => Date.parse(since) + ms}
        listCommand="vearchctl requests slow"
        isHistory
      />
    </>
  )
}

interface Props {
  readonly title: Word
  readonly path: string
  readonly none: Word
  /** The highest comes first, as in the list of the command. */
  readonly rank: (request: Served) => number
  readonly listCommand: string
  /** Such a list stays true when there is no newer one. */
  readonly isHistory?: boolean
  readonly command?: (request: Served) => string
}

function Requests({title, path, none, rank, listCommand, isHistory = false, command}: Props) {
  const {value, failure} = usePolled<RequestList>(path, readEveryMs)
  const list = failure === null || isHistory ? value : null
  const requests = list === null ? null : wholeOnes(list.requests).toSorted((a, b) => rank(b) - rank(a))
  return (
    <section class="card" aria-label={t(title)}>
      <h2>{t(title)}</h2>
      {failure !== null && <Failure reason={failure} needsWrite />}
      {list?.errors !== undefined && (
        <div class="failure" role="alert">
          <p>{t('The requests of these nodes are missing, because they did not answer:')}</p>
          <Reasons reasons={list.errors.map((unheard) => `${nodeOf(unheard)}: ${unheard.error}`)} />
        </div>
      )}
      {requests?.length === 0 && failure === null && list?.errors === undefined && <p class="calm">{t(none)}</p>}
      {requests !== null && requests.length > 0 && (
        <ScrollArea label={t(title)}>
          <table>
            <thead>
              <tr>
                <th scope="col">ms</th>
                <th scope="col">{t('Request')}</th>
                <th scope="col">{t('Space')}</th>
                <th scope="col">{t('Where')}</th>
                <th scope="col">{t('Time spent')}</th>
                <th scope="col">{t('Since')}</th>
              </tr>
            </thead>
            <tbody>
              {requests.slice(0, shownMax).map((request) => (
                <tr key={`${request.node} ${request.id}`}>
                  <th scope="row">{number(request.ms)}</th>
                  <td>
                    {request.route}
                    {request.error !== undefined && <p class="failure">{request.error}</p>}
                    {command !== undefined && request.role === 'router' && <Command text={command(request)} />}
                  </td>
                  <td>{placeOf(request)}</td>
                  <td>{nodeOf(request)}</td>
                  <td>
                    <Phases request={request} />
                  </td>
                  <td class="time">{new Date(request.since).toLocaleTimeString()}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </ScrollArea>
      )}
      {requests !== null && requests.length > shownMax && (
        <p class="fine">
          {t('and {count} more', {count: number(requests.length - shownMax)})}: <Command text={listCommand} />
        </p>
      )}
    </section>
  )
}

/** Without the calls of partition servers that are parts of another one in the list. */
function wholeOnes(requests: readonly Served[]): readonly Served[] {
  const ids = new Set(requests.map(({id}) => id))
  return requests.filter(({part_of: router}) => router === undefined || !ids.has(router))
}

function nodeOf({role, node}: ServedBy): string {
  return role === 'ps' ? t('Server {id}', {id: node}) : `router ${node}`
}

function placeOf({db_name, space_name, partition_id}: Served): string {
  const space = [db_name, space_name].filter((name) => name !== undefined).join('/')
  return partition_id === undefined ? space : `${space} · ${t('Partition {id}', {id: partition_id})}`
}

function Phases({request: {phases}}: {readonly request: Served}) {
  const spent = Object.entries(phases).filter(([, ms]) => ms > 0)
  return (
    <>
      {spent.map(([phase, ms]) => (
        <span key={phase} class="chip">
          {phase} {number(ms)} ms
        </span>
      ))}
    </>
  )
}
