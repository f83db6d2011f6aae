import type {OnTaskProgress} from '../../admin/topics/backup/task-row.js'
import {notify} from './output.js'

export const taskProgress: OnTaskProgress = ({task, space, version, done, of, bytes, ofBytes}, waitsFor) => {
  const size = bytes === null || ofBytes === null ? '' : `, ${megabytes(bytes)} of ${megabytes(ofBytes)} MB`
  notify(`${task} ${version} of ${space}: ${done} of ${of}${size}${waitsFor === '' ? '' : `, repeating ${waitsFor}`}`)
}

function megabytes(bytes: number): string {
  return (bytes / 1_000_000).toFixed(bytes < 10_000_000 ? 1 : 0)
}
