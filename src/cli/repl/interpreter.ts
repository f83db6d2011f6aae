/**
 * Runs lines with commands, pipes, variables and loops. It does not depend on a terminal, so the REPL, scripts and tests run the
 * same.
 *
 * - A line returns an exit code and never throws. Errors are reported in the same way as for a command.
 * - Commands run in this process and are loaded once. Each gets its own host (`repl-host.ts`) with the interrupt of the line.
 * - The full result of a command is remembered, even if only a part of it was shown.
 *
 * Reading order: `line.ts` (syntax), this file, `stages.ts`, `variables.ts`, `flags/carried-flags.ts`; then `repl.ts` for the terminal.
 */

import type {Clock} from '../../env/clock.js'
import {misuse} from '../../errors/coded-error.js'
import {exitCode} from '../../errors/codes.js'
import {understand} from '../command-line.js'
import type {CommandSet} from '../command-set.js'
import {type CarriedFlags, withCarried} from '../flags/carried-flags.js'
import {currentHost, exitOf, type Host} from '../host.js'
import {failureOf, reportFailure} from '../output/failure.js'
import {plainOptions, present} from '../output/present.js'
import {runWords} from '../run.js'
import type {Words} from '../words.js'
import {assignedName, parseLine, type ReplLine, splitWords} from './line.js'
import {KeptConnections, ReplHost, type ShownResult} from './repl-host.js'
import {resultOf} from './rows-view.js'
import {runStage} from './stages.js'
import {Variables} from './variables.js'

export interface InterpreterOptions {
  readonly commands: CommandSet
  readonly environment: Host['environment']
  /** The flags for the line that starts now. */
  readonly carried: () => CarriedFlags
  readonly words: Words
  readonly clock: Clock
}

/** Longer than any command runs. */
const holdMs = 2 ** 31 - 1

type Pipeline = Extract<ReplLine, {type: 'pipeline'}>
type Loop = Extract<ReplLine, {type: 'loop'}>

export class Interpreter {
  readonly variables = new Variables()
  /** `set -e`: a script stops at the first line that fails. */
  stopsAtErrors = false
  /** The lines that `history` shows, from the oldest to the newest; null where nobody types lines. */
  typedLines: (() => readonly string[]) | null = null
  readonly #connections = new KeptConnections()
  /** Interrupts of lines that the user no longer waits for. */
  readonly #abandoned = new WeakSet<AbortSignal>()
  readonly #closing = new AbortController()
  #running = 0

  constructor(private readonly options: InterpreterOptions) {}

  /** Returns the exit code. An incomplete line is refused. */
  async run(text: string, interrupt: AbortSignal): Promise<number> {
    this.#running += 1
    try {
      const line = parseLine(text)
      switch (line.type) {
        case 'nothing':
          return exitCode.ok
        case 'incomplete':
          throw misuse('the line is incomplete')
        case 'set':
          this.stopsAtErrors = line.stopsAtErrors
          return exitCode.ok
        case 'loop':
          return await this.#loop(line, interrupt)
        case 'pipeline':
          return await this.#pipeline(line, interrupt)
      }
    } catch (thrown) {
      this.#failed(assignedName(text))
      const failure = failureOf(thrown, this.options.words)
      if (!this.#abandoned.has(interrupt)) await reportFailure(failure, [], this.options.words)
      return failure.exit
    } finally {
      this.#running -= 1
    }
  }

  /** Whether a command is still running, including abandoned ones. */
  get isBusy(): boolean {
    return this.#running > 0
  }

  /** Stops waiting for the line with this interrupt. Its later output is not shown. */
  abandon(interrupt: AbortSignal): void {
    this.#abandoned.add(interrupt)
  }

  close(): Promise<void> {
    this.#closing.abort()
    return this.#connections.close()
  }

  /** Returns the highest exit code of the lines. Stops at an interrupt and, with `set -e`, at the first line that fails. */
  async #loop({name, items, body}: Loop, interrupt: AbortSignal): Promise<number> {
    let highest: number = exitCode.ok
    for (const item of this.#items(items)) {
      this.variables.set(name, item)
      highest = Math.max(highest, await this.run(body, interrupt))
      if (interrupt.aborted || (highest !== exitCode.ok && this.stopsAtErrors)) return highest
    }
    return highest
  }

  #items(text: string): ShownResult[] {
    const {result, options} = this.variables.value(text, plainOptions(this.options.words))
    // the rows of a variable keep their view
    const isVariable = /^\$\w+$/.test(text)
    return result.rows.map((row) => ({result: isVariable ? {...result, rows: [row]} : resultOf([row]), options}))
  }

  async #pipeline(line: Pipeline, interrupt: AbortSignal): Promise<number> {
    const {name, source, isValue, stages} = line
    const options = plainOptions(this.options.words)
    if (isValue) return this.#pass(this.variables.value(source, options), line)
    if (this.typedLines !== null && source === 'history') {
      const lines = this.typedLines().map((command) => ({command}))
      return this.#pass({result: resultOf(lines, {fields: ['command']}), options}, line)
    }
    const isCaptured = name !== null || stages.length > 0
    const {shown, exit} = await this.#command(source, isCaptured, interrupt)
    if (shown === null && exit !== exitCode.ok) this.#failed(name)
    return shown === null || !isCaptured || this.#abandoned.has(interrupt) ? exit : this.#pass(shown, line)
  }

  /** A script goes on without anyone seeing the error, and must not take an older result for that of the failed line. */
  #failed(name: string | null): void {
    if (this.typedLines === null) this.variables.forget(name)
  }

  async #pass(from: ShownResult, {name, stages}: Pipeline): Promise<number> {
    let shown: ShownResult | null = from
    for (const stage of stages) {
      if (shown === null) throw misuse(`| ${stage} gets no input, because the stage before it writes elsewhere`)
      shown = await runStage(stage, shown, this.variables)
    }
    if (shown === null) return exitOf(from.result)
    if (name !== null) this.variables.set(name, shown)
    else {
      if (shown.result.rows !== from.result.rows) this.variables.remember(shown)
      await present(shown.result, shown.options)
    }
    return exitOf(shown.result)
  }

  async #command(text: string, isCaptured: boolean, interrupt: AbortSignal): Promise<ReplHost> {
    const {commands, environment, carried, words, clock} = this.options
    const typed = splitWords(text, this.variables.expand)
    const line = typed[0] === 'vearchctl' ? typed.slice(1) : typed
    const meaning = understand(line, commands)
    const argv = withCarried(line, carried(), meaning.type === 'command' ? meaning.id : '')
    const isAwaited = () => !this.#abandoned.has(interrupt)
    const host = new ReplHost(environment, interrupt, {connections: this.#connections, isCaptured, isAwaited})
    const over = new AbortController()
    // neither deadlines nor an unread keyboard keep the process alive, so this timer does
    void clock.sleep(holdMs, AbortSignal.any([over.signal, this.#closing.signal])).catch(() => {})
    try {
      await currentHost.run(host, () => runWords(commands, argv, words))
    } finally {
      over.abort()
      // a failed command may have set it
      process.exitCode = undefined
    }
    if (host.shown !== null) this.variables.remember(host.shown)
    return host
  }
}
