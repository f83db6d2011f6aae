import type {OnTaskProgress} from '../../admin/topics/backup/task-row.js'
import type {Words} from '../words.js'
import {notify} from './output.js'

export const taskProgress: OnTaskProgress = ({task, space, version, done, of, bytes, ofBytes}, waitsFor) => {
  const size = bytes === null || ofBytes === null ? '' : `, ${megabytes(bytes)} of ${megabytes(ofBytes)} MB`
  notify(`${task} ${version} of ${space}: ${done} of ${of}${size}${waitsFor === '' ? '' : `, repeating ${waitsFor}`}`)
}

/** Names the spaces that were not begun. `unfinished` begins with the space at which the command has stopped, if it has. */
export function tellNotBegun(unfinished: readonly {readonly db: string; readonly space: string}[], {say}: Words): void {
  const [current, ...later] = unfinished.map(({db, space}) => `${db}/${space}`)
  if (later.length > 0) notify(say`stopped at ${current}; not begun: ${later.join(', ')}`)
}

function megabytes(bytes: number): string {
  return (bytes / 1_000_000).toFixed(bytes < 10_000_000 ? 1 : 0)
}
