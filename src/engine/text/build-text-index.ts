/** Builds the text index of a field from the finished file of a segment, as a task. */
import type {FileSummary} from '../../env/files/file-summary.js'
import {assert} from '../../errors/assert.js'
import type {TextColumnSpec} from '../columns/column-spec.js'
import {SegmentColumns} from '../columns/segment-columns.js'
import {BlockFile} from '../files/block-file.js'
import type {AnyTask, EngineRuntime, Task} from '../runtime/runtime.js'
import type {FilePlace} from '../segments/engine-folder.js'
import type {BuildTurn} from '../vectors/slices.js'
import {writeTextIndex} from './write-text-index.js'

export interface TextIndexBuild extends FilePlace {
  readonly segment: FileSummary
  readonly column: TextColumnSpec
}

/** As if the whole segment were text. */
const microsEachByte = 0.05

const textIndexTask: Task<TextIndexBuild, FileSummary> = {
  name: 'buildTextIndex',
  async run(build, thread) {
    const {field} = build.column
    const file = await BlockFile.open(thread.disk, build.folder, build.segment)
    try {
      const columns = await SegmentColumns.open(file, [build.column])
      return await writeTextIndex(thread, build, {
        analyser: build.column.analyser,
        count: columns.count,
        id: (row) => columns.id(row),
        text(row) {
          const text = columns.value(field, row)
          assert(typeof text === 'string' || text === null, 'a field with a text index has texts')
          return text
        },
      })
    } finally {
      await file.close()
    }
  },
}

export const textTasks: readonly AnyTask[] = [textIndexTask]

/** Errors: DATA_CORRUPT, CANCELED, those of the disk. */
export function buildTextIndex(runtime: EngineRuntime, build: TextIndexBuild, turn: BuildTurn): Promise<FileSummary> {
  return runtime.build(textIndexTask, build, {expectedMicros: build.segment.bytes * microsEachByte, ...turn})
}
