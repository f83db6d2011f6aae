import {sentence} from '../../../entity/sentence.js'
import type {Env} from '../../../env/env.js'
import {misuse} from '../../../errors/coded-error.js'
import {openRows} from '../../../formats/open-rows.js'
import type {ReadingOptions, Row, RowSource} from '../../../formats/row-source.js'

/** Rows that are looked at before anything is decided about a file. */
const headRows = 1_000

export interface OpenedFile {
  readonly path: string
  /** False for stdin, which cannot be read again. */
  readonly isFile: boolean
  readonly source: RowSource
  /** The first rows, which are part of `pieces` too. */
  readonly head: readonly Row[]
  readonly pieces: AsyncIterable<readonly Row[]>
  close(): Promise<void>
}

/** `input` is stdin, which is read if `path` is `-`. Errors: NOT_FOUND; USAGE, also if there are no rows. */
export async function openFile(
  env: Env,
  path: string,
  reading: ReadingOptions,
  input: AsyncIterable<Uint8Array> | null,
): Promise<OpenedFile> {
  const name = path === '-' ? 'stdin' : path
  const source = await openRows(env, name, reading, path === '-' ? input : null)
  const rest = source.pieces[Symbol.asyncIterator]()
  let head: readonly Row[] = []
  try {
    while (head.length < headRows) {
      const {value, done} = await rest.next()
      if (done === true) break
      head = head.concat(value)
    }
    if (head.length === 0) throw misuse(sentence`${name} has no rows`)
    return {path: name, isFile: path !== '-', source, head, pieces: joined(head, rest), close: source.close}
  } catch (thrown) {
    await source.close()
    throw thrown
  }
}

async function* joined(head: readonly Row[], rest: AsyncIterator<readonly Row[]>): AsyncGenerator<readonly Row[]> {
  yield head
  for (let next = await rest.next(); next.done !== true; next = await rest.next()) yield next.value
}
