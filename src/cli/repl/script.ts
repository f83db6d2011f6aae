/** Runs lines from a file or a pipe, in the language of the prompt, with `#` comments and `set -e`. */
import {createInterface} from 'node:readline'
import {Readable} from 'node:stream'
import {readText} from '../../admin/session/text-file.js'
import {utf16Of} from '../../entity/text-encoding.js'
import type {Disk} from '../../env/disk.js'
import {CodedError} from '../../errors/coded-error.js'
import {exitCode, exitNameOf} from '../../errors/codes.js'
import type {CarriedFlags} from '../flags/carried-flags.js'
import type {Result} from '../output/view.js'
import {Interpreter, type InterpreterOptions} from './interpreter.js'
import {isIncomplete} from './line.js'
import {resultOf} from './rows-view.js'

export interface ScriptOptions extends Omit<InterpreterOptions, 'carried'> {
  readonly carried: CarriedFlags
  readonly interrupt: AbortSignal
  readonly stopsAtErrors?: boolean
}

export type Lines = AsyncIterable<string> | Iterable<string>

/** `-` is stdin. Errors: NOT_FOUND. */
export async function linesOf(path: string, disk: Disk): Promise<Lines> {
  return path === '-' ? stdinLines() : (await readText(disk, path)).split(/\r?\n/)
}

/** Errors: USAGE if the input is neither UTF-8 nor UTF-16. */
export function stdinLines(): AsyncIterable<string> {
  return createInterface({input: Readable.from(stdinText()), crlfDelay: Number.POSITIVE_INFINITY})
}

async function* stdinText(): AsyncGenerator<string> {
  let decoder: InstanceType<typeof TextDecoder> | null = null
  try {
    for await (const piece of process.stdin) {
      decoder ??= new TextDecoder(utf16Of(piece) ?? 'utf-8', {fatal: true})
      yield decoder.decode(piece, {stream: true})
    }
    yield decoder?.decode() ?? ''
  } catch (thrown) {
    if (!(thrown instanceof TypeError)) throw thrown
    throw new CodedError('USAGE', 'the piped input is not UTF-8', {cause: thrown})
  }
}

/** Each line shows its own output. The returned result only contains the exit code. */
export async function runScript(
  lines: Lines,
  {interrupt, stopsAtErrors = false, carried, ...options}: ScriptOptions,
): Promise<Result<unknown>> {
  const interpreter = new Interpreter({...options, carried: () => carried})
  interpreter.stopsAtErrors = stopsAtErrors
  try {
    const exit = await runLines(lines, interpreter, interrupt)
    return {...resultOf([]), isShown: true, exit: exitNameOf(exit)}
  } finally {
    await interpreter.close()
  }
}

/**
 * Returns the exit code of the line that stopped the script (`set -e` or an interrupt), otherwise that of the last line that
 * failed.
 */
async function runLines(lines: Lines, interpreter: Interpreter, interrupt: AbortSignal): Promise<number> {
  let exit: number = exitCode.ok
  let pending = ''
  for await (const line of lines) {
    const text = pending + line
    if (isIncomplete(text)) {
      pending = `${text}\n`
      continue
    }
    pending = ''
    const ended = await interpreter.run(text, interrupt)
    if (ended === exitCode.ok) continue
    exit = ended
    if (interpreter.stopsAtErrors || interrupt.aborted) return exit
  }
  return pending === '' ? exit : interpreter.run(pending, interrupt)
}
