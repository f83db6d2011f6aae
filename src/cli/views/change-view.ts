import type {ChangedKey} from '../../admin/meta/record-change.js'
import {fieldColumns, type View} from '../output/view.js'

export const changedView: View<ChangedKey> = {
  name: ({key}) => key,
  columns: fieldColumns('key', 'change', 'revision', 'txn'),
}
