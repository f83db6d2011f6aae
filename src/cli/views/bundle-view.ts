import type {WrittenBundle} from '../../admin/debug/write-bundle.js'
import {fieldColumns, type View} from '../output/view.js'

export const bundleView: View<WrittenBundle> = {
  name: ({file}) => file,
  columns: {
    ...fieldColumns('file', 'bytes', 'revision', 'health'),
    heard: {get: ({nodesHeard, nodesAsked}) => `${nodesHeard} of ${nodesAsked}`},
    'log-lines': {get: ({logLines}) => logLines},
  },
}
