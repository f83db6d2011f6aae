/** The tables of `docs/vearch.md` that say what each command does on a Vearch. They are made from the table that the commands consult. */
import {type Lack, lacksOfVearch} from '../../src/admin/session/product/capabilities.js'
import type {Manifest} from '../../src/cli/manifest.js'
import {markdownRows, withGenerated} from './markdown-rows.js'

/** Commands that work, but not quite as on our clusters. */
const notes: readonly (readonly [commands: readonly string[], note: string])[] = [
  [
    ['health', 'doctor', 'top', 'node stats', 'debug bundle'],
    'ask a master for what the servers say, so name one with `--master` or `--conf`; there are no rates or latencies',
  ],
  [['events'], 'has no raft roles'],
  [
    [
      'partitions move',
      'partitions add-replica',
      'partitions remove-replica',
      'partitions rebalance',
      'node drain',
      'node decommission',
      'node replace',
      'repair',
    ],
    'are [carried out by the command](#move-replicas)',
  ],
  [['node decommission status'], 'lists the replicas that are left; `plan show` has the current move'],
  [['space replicas set'], 'ends before a new replica has caught up'],
  [['node cordon'], "warns, with exit code 8: only plans of `vearchctl` honour it, Vearch's masters do not"],
  [
    ['partitions show', 'partitions list'],
    "take a replica's lag from the entries that it has applied, not from those that it has stored",
  ],
  [['partitions verify'], 'compares the numbers of documents at equal applied entries; docids may differ there'],
  [['partitions disk'], 'has no sizes'],
  [
    ['documents count', 'documents get', 'documents search', 'documents delete'],
    'warn, with exit code 8, while a partition does not respond, because Vearch leaves it out',
  ],
  [
    ['documents export', 'documents sample'],
    '[read every position](#read-documents), as do `count` and `delete` with `--filter`',
  ],
  [['documents upsert'], 'refuses all documents if one has a number or a date that does not fit its field'],
  [['documents import'], 'with `--create`, makes no nullable fields: an empty cell becomes 0 or empty'],
  [
    ['backup list', 'backup show', 'backup verify'],
    "read [Vearch's own format](#backups), which has no numbers of documents",
  ],
  [['upgrade check'], 'says that its data cannot be opened'],
  [['node start', 'node register', 'master etcd migrate'], 'are for processes of this program only'],
]

/** The page as it ought to be. Throws if it has no place for the tables, or if they name a command that does not exist. */
export function withVearchCommands(page: string, {commands}: Manifest): string {
  const all = Object.values(commands).flatMap(({id, hidden}) => (hidden ? [] : [id.replaceAll(':', ' ')]))
  const lacks = Object.values<Lack>(lacksOfVearch)
  const named = [
    ...notes.flatMap(([some]) => some),
    ...lacks.flatMap(({always = [], sometimes}) => [...always, ...(sometimes?.[0] ?? [])]),
  ]
  const unknown = named.find((command) => !all.includes(command.replace(/ --.*/, '')))
  if (unknown !== undefined) throw new Error(`${unknown} is not a command`)
  const list = (some: readonly string[]) => some.map((command) => `\`${command}\``).join(', ')
  const refusals = lacks.map(({why, always = [], sometimes, guard}) => {
    const cases = [list(always), sometimes === undefined ? '' : `${list(sometimes[0])} ${sometimes[1]}`]
    return [
      `${cases.filter(Boolean).join('; ')}${guard === undefined ? '' : `, without \`--force=${guard}\``}`,
      String(why),
    ]
  })
  const parts = [
    markdownRows(
      ['commands', 'on Vearch'],
      notes.map(([some, note]) => [list(some), note]),
    ),
    'These are refused with exit code 6, before anything is written. The same holds for a stored plan with such a step.',
    markdownRows(['refused', 'because'], refusals),
    'All other commands work as on our clusters.',
  ]
  return withGenerated(page, 'commands', parts.join('\n\n'))
}
