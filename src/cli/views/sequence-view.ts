import type {AllocatedId, SequenceRow} from '../../admin/topics/meta/sequence-ids.js'
import {fieldColumns, tonedColumn, viewOf, wideColumns} from '../output/view.js'

export const sequenceView = viewOf<SequenceRow>(({next}) => String(next ?? ''), {
  ...fieldColumns('sequence'),
  ...wideColumns('key'),
  ...fieldColumns('last', 'next'),
  'max-in-use': {get: ({maxInUse}) => maxInUse},
  status: tonedColumn('status', {ok: 'good'}, 'bad'),
})

export const sequenceDetailView = viewOf<SequenceRow>('sequence', {
  ...sequenceView.columns,
  ...fieldColumns('headroom'),
  revision: {get: ({modRevision}) => modRevision},
})

export const allocatedView = viewOf<AllocatedId>('id', fieldColumns('sequence', 'id'))
