/** What the routers and partition servers are doing, and what was slow. */
import type {RequestRecord, ServedBy} from '../src/entity/request-record.js'
import {Command, Failure, ScrollArea, usePolled} from './parts.js'
import {number, t, type Word} from './words.js'

type Served = RequestRecord & ServedBy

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
        command={({id}) => `vearchctl requests kill ${id}`}
      />
      <Requests title="Slow ones" path="ui/requests/slow" none="None was slow." />
    </>
  )
}

interface Props {
  readonly title: Word
  readonly path: string
  readonly none: Word
  readonly command?: (request: Served) => string
}

function Requests({title, path, none, command}: Props) {
  const {value, failure} = usePolled<{readonly requests: readonly Served[]}>(path, readEveryMs)
  const requests = value === null ? null : wholeOnes(value.requests).slice(0, shownMax)
  return (
    <section class="card" aria-label={t(title)}>
      <h2>{t(title)}</h2>
      {failure !== null && <Failure reason={failure} />}
      {requests?.length === 0 && <p class="calm">{t(none)}</p>}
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
              {requests.map((request) => (
                <tr key={`${request.node} ${request.id}`}>
                  <th scope="row">{number(request.ms)}</th>
                  <td>
                    {request.route}
                    {request.error !== undefined && <p class="failure">{request.error}</p>}
                    {command !== undefined && request.role === 'router' && <Command text={command(request)} />}
                  </td>
                  <td>{placeOf(request)}</td>
                  <td>{request.role === 'ps' ? t('Server {id}', {id: request.node}) : `router ${request.node}`}</td>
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
    </section>
  )
}

/** The longest first, without the calls of partition servers that are parts of another one in the list. */
function wholeOnes(requests: readonly Served[]): readonly Served[] {
  const ids = new Set(requests.map(({id}) => id))
  const whole = requests.filter(({part_of: router}) => router === undefined || !ids.has(router))
  return whole.toSorted((a, b) => b.ms - a.ms)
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
