/**
 * The commands that operators need most, and the syntax that they cannot guess. A test checks every line against the existing
 * commands and stages.
 */

import {fieldColumns, type View, viewOf} from '../output/view.js'
import type {Words} from '../words.js'

export interface CheatLine {
  readonly about: 'look' | 'pipe' | 'variable' | 'script' | 'safety' | 'key'
  readonly type: string
  readonly does: string
}

export const cheatSheet: readonly CheatLine[] = [
  {about: 'look', type: 'node list --state failed', does: 'list failed servers'},
  {about: 'look', type: 'partitions list --node 3', does: 'list the partitions on a server'},
  {about: 'look', type: 'meta get partition/7', does: 'show a metadata record with its revisions and lease'},
  {about: 'look', type: 'meta show spaces --snapshot etcd.db --cluster vearch', does: 'read the metadata from a file'},
  {about: 'look', type: 'node list --watch', does: 'repeat a command'},
  {
    about: 'pipe',
    type: 'partitions list | where state != "ok" | select id replicas',
    does: 'filter rows, choose columns',
  },
  {about: 'pipe', type: 'node list | grep 10.0.3', does: 'keep the rows with this text'},
  {about: 'pipe', type: 'partitions list | group by state | sort count desc', does: 'count rows for each value'},
  {about: 'pipe', type: 'partitions list | > partitions.csv', does: 'write to a file; its extension sets the format'},
  {about: 'pipe', type: 'node list | !jq .', does: 'pipe to a program as JSON'},
  {about: 'variable', type: '$_ | count', does: 'reuse the last result; $2 to $9 are older ones'},
  {about: 'variable', type: '$before = partitions list', does: 'save a result in a variable'},
  {about: 'variable', type: 'partitions list | diff $before', does: 'show what changed since then'},
  {about: 'variable', type: 'for n in $_.id : partitions list --node $n', does: 'run a command for each value'},
  {about: 'script', type: 'run nightly.vc -e', does: 'run the lines of a file; stop at the first error'},
  {about: 'safety', type: 'ids next partition --allocate --dry-run', does: 'show planned changes without making them'},
  {about: 'safety', type: 'repl --context prod --read-only', does: 'start a session that refuses all changes'},
  {about: 'key', type: 'Tab', does: 'complete commands, flags, ids and names'},
  {
    about: 'key',
    type: '.set output json',
    does: 'set a flag for every line; see also .use, .read-only, .timing and .record',
  },
  {about: 'key', type: '.undo', does: 'undo the last change'},
  {about: 'key', type: 'history', does: 'list earlier lines; history | grep TEXT searches them'},
  {about: 'key', type: 'Ctrl-R', does: 'search the history'},
  {about: 'key', type: 'Ctrl-C', does: 'stop the command; twice: stop waiting for it'},
  {about: 'key', type: 'Ctrl-D', does: 'exit'},
]

/** Only the table is translated: programs get the rows in English. */
export function cheatView({fixed}: Words): View<CheatLine> {
  return viewOf('type', {...fieldColumns('about', 'type'), does: {get: ({does}) => fixed(does)}})
}
