/**
 * `--watch` repeats a command. A terminal is repainted; other output gets a JSON line for each row that was added, changed or
 * removed. After the first success, an error does not end the repetition: it is reported, and the command is tried again.
 */
import type {Env} from '../../env/env.js'
import {errorText, failureOf} from './failure.js'
import {emptyScreen, jsonText, notify, write} from './output.js'
import {chosenRows, type PresentOptions, present} from './present.js'
import type {Result} from './view.js'

export interface RepeatOptions {
  readonly everyMs: number
  readonly presentation: PresentOptions
  readonly env: Pick<Env, 'clock'>
  readonly signal: AbortSignal
}

export async function watchRows(run: () => Promise<Result<unknown>>, options: RepeatOptions): Promise<void> {
  const {everyMs, presentation, env, signal} = options
  const isForJson = process.stdout.isTTY !== true || presentation.format === 'json'
  let known: ReadonlyMap<string, string> | null = null
  let hasAnswered = false
  let closed = false
  process.stdout.once('error', () => {
    closed = true
  })
  while (!signal.aborted && !closed) {
    try {
      const result = await run()
      if (isForJson) known = await writeChanges(result, known, presentation)
      else {
        await write(emptyScreen)
        await present(result, presentation)
      }
      hasAnswered = true
    } catch (thrown) {
      if (signal.aborted) return
      if (!hasAnswered) throw thrown
      const {words} = presentation
      notify(`${words.error}: ${errorText(failureOf(thrown, words), words)}`)
    }
    await env.clock.sleep(everyMs, signal).catch(() => {})
  }
}

async function writeChanges(
  result: Result<unknown>,
  known: ReadonlyMap<string, string> | null,
  presentation: PresentOptions,
): Promise<ReadonlyMap<string, string>> {
  const {rows} = chosenRows(result, presentation)
  const now = new Map(rows.map((row) => [result.view.name(row), jsonText(row)]))
  const lines: string[] = []
  for (const [name, row] of now) {
    const before = known?.get(name)
    if (before !== row) lines.push(`{"event":"${before === undefined ? 'added' : 'changed'}","row":${row}}`)
  }
  for (const [name, row] of known ?? []) if (!now.has(name)) lines.push(`{"event":"removed","row":${row}}`)
  if (lines.length > 0) await write(`${lines.join('\n')}\n`)
  return now
}
