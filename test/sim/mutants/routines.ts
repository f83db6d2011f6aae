/** Bugs in the features that only runs with a routine use. */
import {type Mutant, mutant} from './mutant.js'

const backups = (name: string, file: string, find: string, replace: string) =>
  mutant(name, 'P16', file, find, replace, {routine: 'backups'})
const keys = (name: string, file: string, find: string, replace: string) =>
  mutant(name, 'P18', file, find, replace, {routine: 'keys'})
const restart = (name: string, find: string, replace: string) =>
  mutant(name, 'P19', 'admin/topics/restart/restart-move.js', find, replace, {routine: 'restart'})

export const routines: readonly Mutant[] = [
  backups('restore a second too many', 'ps/checkpoint/log-replay.js', 'second >= replay.at', 'second > replay.at'),
  backups('leave deletes out of the shipped log', 'ps/checkpoint/log-shipping.js', " || command.kind === 'delete'", ''),
  backups(
    'offer seconds whose writes another leader has timed',
    'ps/checkpoint/log-shipping.js',
    'known !== undefined && term === ledTerm',
    'true',
  ),
  backups('expire backups too early', 'master/backup/scheduled-space.js', ' - this.schedule.keep_seconds', ''),
  backups('never expire backups', 'master/backup/scheduled-space.js', 'name.version < oldest.version_id', 'false'),
  backups('never expire the log', 'master/backup/scheduled-space.js', 'await this.#log.dropBefore(oldest, call);', ''),
  mutant('scrub no file', 'P17', 'ps/checkpoint/scrubber.js', 'await partition?.checkpoints.scrub(pace);', '', {
    routine: 'scrub',
  }),
  {
    name: 'take a replica that lags for one that differs',
    promiseBroken: 'P17',
    routine: 'scrub',
    edits: [
      {file: 'ps/recovery/replica-comparison.js', find: 'const tries = 4;', replace: 'const tries = 1;'},
      {file: 'ps/recovery/replica-comparison.js', find: '< latestStart', replace: '< 0'},
    ],
  },
  keys('accept a key that has expired', 'http/auth.js', 'nowMs >= endMs', 'false'),
  keys(
    'record the use of a key without comparing what was read',
    'http/access/key-uses.js',
    'compare: [unchanged(stored)]',
    'compare: []',
  ),
  keys(
    'read without the filter of the key',
    'router/key-filter.js',
    'own === null ? filter : both(filter, own)',
    'filter',
  ),
  keys('ignore the rate of a role', 'router/request-limit.js', 'role?.limits &&', 'false &&'),
  keys('ignore the storage of a role', 'rpc/storage-use.js', 'bytes < bytesMax', 'true'),
  restart('restart although the cluster is not healthy', "word !== 'OK'", 'false'),
  restart(
    'restart the next process before the last one is back',
    'current !== undefined && !hasRestarted(current, all, version)',
    'false',
  ),
  restart(
    'restart no router',
    'const open = dueSteps(record, all);',
    "const open = dueSteps(record, all).filter(({process}) => process.roles[0] !== 'router');",
  ),
]
