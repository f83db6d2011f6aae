/**
 * The REPL, based on the one of Node, with the commands of this program instead of JavaScript.
 *
 * - `interpreter.ts` runs a line. This file is the terminal around it: prompt, history, Ctrl-R, Tab, Ctrl-C.
 * - One command runs at a time and has the keyboard (`terminal-gate.ts`). The first Ctrl-C asks it to stop, the second stops
 *   waiting for it. At the prompt, Ctrl-C clears the line; only Ctrl-D and `exit` end the session.
 * - The prompt shows the context and the known state of the cluster. It never waits for the cluster.
 * - Typed text is never evaluated as JavaScript, so only these commands can run.
 */

import {type REPLServer, start} from 'node:repl'
import type {Contexts} from '../../admin/session/contexts/contexts.js'
import type {Target} from '../../admin/session/contexts/target.js'
import {sentence} from '../../entity/sentence.js'
import type {Timer} from '../../env/clock.js'
import type {Env} from '../../env/env.js'
import {appendPrivately} from '../../env/files/private-file.js'
import {CodedError, misuse} from '../../errors/coded-error.js'
import {exitCode} from '../../errors/codes.js'
import type {Completable, ValuesOf} from '../completion/completer.js'
import {localValues} from '../completion/local-values.js'
import {currentHost} from '../host.js'
import {failureOf, reportFailure} from '../output/failure.js'
import {emptyScreen, hasColors, isInteractive, notify} from '../output/output.js'
import {painted} from '../output/table.js'
import type {Result, Tone} from '../output/view.js'
import {completeLine, type LineCompletion} from './complete-line.js'
import {FollowedCluster} from './followed-cluster.js'
import {History, isKept} from './history.js'
import {Interpreter} from './interpreter.js'
import {isIncomplete} from './line.js'
import {Pastes, pastedLines} from './pastes.js'
import {promptText} from './prompt.js'
import {ReplHost} from './repl-host.js'
import {resultOf} from './rows-view.js'
import {type Lines, runScript, type ScriptOptions, stdinLines} from './script.js'
import {SessionFlags} from './session-flags.js'
import {TabCycle, tabAction} from './tab.js'
import {takeKeyboard} from './terminal-gate.js'

interface ReplOptions extends Omit<ScriptOptions, 'interrupt' | 'stopsAtErrors'> {
  readonly contexts: Contexts
  readonly stateDirectory: string
  readonly env: Env
  /** Lines to run; null: read them from the prompt. */
  readonly lines: Lines | null
  readonly interrupt: () => AbortSignal
}

/** Limits repainting when dozens of servers change at once. */
const repaintEveryMs = 500
/** After an interrupt, the command gets this time to stop before a message is shown. A closed terminal waits as long. */
const graceMs = 1_000

/** Starts the prompt on a terminal; other input runs as a script. Errors: USAGE within the REPL. */
export async function startRepl(options: ReplOptions): Promise<Result<unknown>> {
  if (currentHost.getStore() instanceof ReplHost) throw misuse('the interactive prompt is already running')
  if (options.lines !== null || !isInteractive()) {
    return runScript(options.lines ?? stdinLines(), {...options, interrupt: options.interrupt(), stopsAtErrors: true})
  }
  await new Repl(options).run()
  return {...resultOf([]), isShown: true}
}

class Repl {
  readonly #flags: SessionFlags
  readonly #interpreter: Interpreter
  /** Null after it is closed, when most of its methods would throw. */
  #server: REPLServer | null = null
  /** The lines of a command that is not complete yet. Node's own prompt for them, `| `, would look like a pipe. */
  #begun = ''
  /** What the last Tab has listed, and the cursor and the line that it left. */
  #tab: {readonly cycle: TabCycle; readonly place: string} | null = null
  #history: History
  #context: string | null = null
  #interrupt: AbortController | null = null
  /** Whether the prompt has the keyboard. While a command runs, the command has it. */
  #isAsking = true
  #stopWaiting: () => void = () => {}
  #transcript: string | null = null
  #isTimed = false
  #target: Target | null = null
  #line: Promise<void> = Promise.resolve()
  readonly #cluster: FollowedCluster
  readonly #pastes = new Pastes((text) => this.#server?.write(text))
  #contextNames: readonly string[] = []
  #known: Omit<Completable, 'values'> = {commands: [], topics: new Map()}
  #lastPrompt = ''
  #repainting: Timer | null = null

  constructor(private readonly options: ReplOptions) {
    const {carried, contexts, stateDirectory, env, environment: secrets} = options
    this.#flags = new SessionFlags(carried, contexts)
    this.#interpreter = new Interpreter({...options, carried: () => this.#flags.all})
    this.#history = new History(stateDirectory, null, env)
    this.#cluster = new FollowedCluster({...env, secrets}, () => this.#repaintSoon())
  }

  /** Resolves when the user leaves. */
  async run(): Promise<void> {
    const {say} = this.options.words
    notify(say`Tab completes, cheat shows common commands, Ctrl-D exits`)
    await this.#refresh()
    this.#known = await this.options.commands.completable()
    const lines = await this.#history.read()
    this.#lastPrompt = this.#prompt
    const server = start({
      prompt: this.#lastPrompt,
      completer: (line: string, done: (error: null, completions: [string[], string]) => void) => {
        done(null, [[], line])
        // readline is paused until this returns
        void Promise.resolve().then(() => this.#complete(line))
      },
      eval: (text, _context, _file, done) => {
        this.#tab = null
        const whole = this.#begun + text
        this.#begun = isIncomplete(whole) ? whole : ''
        this.#showPrompt()
        if (this.#begun === '') this.#evaluate(whole, () => done(null, undefined))
        else done(null, undefined)
      },
      ignoreUndefined: true,
      terminal: true,
      preview: false,
      // It would colour the line as JavaScript.
      useColors: false,
    })
    this.#server = server
    Reflect.set(server, 'history', lines)
    this.#interpreter.typedLines = () => (Reflect.get(server, 'history') as readonly string[]).toReversed()
    for (const name of ['clear', 'editor', 'load', 'save']) Reflect.deleteProperty(server.commands, name)
    this.#defineCommands(server)
    server.removeAllListeners('SIGINT')
    server.on('SIGINT', () => this.#clearLine(server))
    const left = new Promise<void>((resolve) => server.once('exit', resolve))
    this.#pastes.listen(process.stdin)
    process.on('SIGINT', this.#onInterrupt)
    for (const name of ['SIGTERM', 'SIGHUP'] as const) process.on(name, this.#onEnd)
    await left
    this.#server = null
    this.#pastes.end()
    process.removeListener('SIGINT', this.#onInterrupt)
    for (const name of ['SIGTERM', 'SIGHUP'] as const) process.removeListener(name, this.#onEnd)
    this.#repainting?.cancel()
    await Promise.all([this.#history.flush(), this.#cluster.stop(), this.#interpreter.close()])
    // an abandoned command would keep the process running for as long as it likes
    if (this.#interpreter.isBusy) process.exit(exitCode.interrupted)
  }

  #evaluate(text: string, done: () => void): void {
    // the history stores it as one line
    const line = text.trimEnd().replace(/\\?\n/g, ' ')
    if (/^\s*(?:exit|quit|logout|\\q|:q)\s*(?:\(\))?;?\s*$/.test(line)) {
      this.#server?.close()
      return
    }
    if (/^\s*(?:clear|cls)\s*$/.test(line)) {
      process.stdout.write(emptyScreen)
      done()
      return
    }
    this.#pastes.end()
    this.#isAsking = false
    const giveBack = takeKeyboard(process.stdin)
    this.#line = this.#execute(line).finally(() => {
      if (this.#server === null) return
      giveBack(() => {
        this.#pastes.begin()
        this.#isAsking = true
        done()
      })
    })
  }

  async #execute(line: string): Promise<void> {
    const {clock} = this.options.env
    const {say} = this.options.words
    const startedAt = clock.nowMs()
    const interrupt = new AbortController()
    this.#interrupt = interrupt
    const abandoned = new Promise<number>((resolve) => {
      this.#stopWaiting = () => {
        this.#interpreter.abandon(interrupt.signal)
        resolve(exitCode.interrupted)
      }
    })
    const rc = await Promise.race([this.#runLines(pastedLines(line), interrupt.signal), abandoned])
    const ms = Math.round(clock.nowMs() - startedAt)
    this.#interrupt = null
    this.#keep(line, rc, ms)
    if (this.#isTimed) notify(`${ms} ms`)
    if (/^\s*help\s*$/.test(line)) {
      notify(say`At this prompt: .help lists settings, history shows earlier lines, | where and | grep filter rows.`)
    }
    await this.#refresh()
  }

  /** Pasted lines stop at the first one that fails. */
  async #runLines(lines: readonly string[], interrupt: AbortSignal): Promise<number> {
    for (const line of lines) {
      const rc = await this.#interpreter.run(line, interrupt)
      if (rc !== exitCode.ok || interrupt.aborted) return rc
    }
    return exitCode.ok
  }

  #keep(cmd: string, rc: number, ms: number): void {
    this.#history.append({cmd, context: this.#context, cwd: process.cwd(), rc, ms})
    const server = this.#server
    if (server !== null && !isKept(cmd)) {
      Reflect.set(server, 'history', (Reflect.get(server, 'history') as string[]).filter(isKept))
    }
    if (this.#transcript !== null && isKept(cmd)) {
      void appendPrivately(this.#transcript, `${cmd}\n`).catch((thrown: Error) => notify(thrown.message))
    }
  }

  /** Updates prompt and history, because a line may have changed the context. */
  async #refresh(): Promise<void> {
    const {contexts, stateDirectory, env} = this.options
    const target = await this.#flags.target().catch(this.#report)
    const context = target?.context ?? null
    this.#target = target
    this.#cluster.follow(target)
    this.#contextNames = [...(await contexts.all().catch(() => new Map<string, never>())).keys()]
    if (context !== this.#context) {
      await this.#history.flush()
      this.#history = new History(stateDirectory, context, env)
      this.#context = context
      const lines = await this.#history.read()
      if (this.#server !== null) Reflect.set(this.#server, 'history', lines)
    }
    this.#showPrompt()
  }

  #repaintSoon(): void {
    if (this.#repainting !== null) return
    this.#repainting = this.options.env.clock.after(repaintEveryMs, () => {
      this.#repainting = null
      const server = this.#server
      // a line that is being typed is not disturbed, and no prompt is shown while a command has the keyboard
      if (server === null || !this.#isAsking || server.line !== '') return
      const [shown, prompt] = [server.getPrompt(), this.#prompt]
      if (shown === prompt || shown !== this.#lastPrompt) return
      this.#showPrompt()
      server.prompt(true)
    })
  }

  #showPrompt(): void {
    this.#lastPrompt = this.#prompt
    this.#server?.setPrompt(this.#lastPrompt)
  }

  get #prompt(): string {
    if (this.#begun !== '') return '... '
    const isColoured = hasColors(process.stdout, 'auto')
    const paint = (text: string, tone: Tone) => (isColoured ? painted(text, tone) : text)
    return promptText(this.#context, this.#cluster.live, this.#target, paint)
  }

  async #complete(line: string): Promise<void> {
    const server = this.#server
    if (server === null) return
    const placeNow = () => `${server.cursor} ${server.line}`
    const place = placeNow()
    let cycle = this.#tab?.place === place ? this.#tab.cycle : null
    let action = cycle?.next()
    if (action === undefined) {
      const completion = await this.#completionOf(line)
      // the user has typed on or left in the meantime
      if (placeNow() !== place || this.#server === null) return
      action = tabAction(completion, process.stdout.columns || 80)
      if (action.type === 'list') cycle = new TabCycle(completion)
    }
    if (action.type === 'edit') {
      for (let left = action.erase; left > 0; left--) server.write(null, {name: 'backspace'})
      server.write(action.insert)
    } else if (action.type === 'list') {
      process.stdout.write(`\n${action.lines.join('\n')}\n`)
      server.prompt(true)
    }
    this.#tab = cycle === null ? null : {cycle, place: placeNow()}
  }

  /** Reads the disk only if the current position takes a file or a plan. */
  async #completionOf(line: string): Promise<LineCompletion> {
    const {stateDirectory, env} = this.options
    const complete = (values: ValuesOf) => completeLine(line, {...this.#known, values}, this.#interpreter.variables)
    const requests: {kind: 'file' | 'plan'; typed: string}[] = []
    const completion = complete((kind, typed, among) => {
      if (kind === 'file' || kind === 'plan') requests.push({kind, typed})
      if (kind === 'context') return this.#contextNames.map((value) => ({value, description: ''}))
      return this.#cluster.values(kind, typed, among)
    })
    const [local] = requests
    if (local === undefined) return completion
    const cluster = this.#cluster.live?.cluster ?? null
    const found = await localValues(local.kind, local.typed, {disk: env.disk, stateDirectory, cluster})
    return complete(() => found)
  }

  readonly #report = async (thrown: unknown): Promise<null> => {
    await reportFailure(failureOf(thrown, this.options.words), [], this.options.words)
    return null
  }

  /** Commands that start with a dot. They change the session, not a cluster. */
  #defineCommands(server: REPLServer): void {
    const {say} = this.options.words
    const flags = this.#flags
    const define = (name: string, help: string, act: (text: string) => unknown) => {
      const action = async (text: string) => {
        await Promise.resolve(act(text.trim())).catch(this.#report)
        await this.#refresh()
        this.#server?.displayPrompt()
      }
      server.defineCommand(name, {help, action: (text) => void action(text)})
    }
    define('record', say`Record the following lines to a file for vearchctl run; off stops recording`, (path) => {
      this.#transcript = path === '' || path === 'off' ? null : path
      notify(this.#transcript === null ? say`recording is off` : say`recording to ${path}; to stop: .record off`)
    })
    define('timing', say`Show how long each line took; off stops it`, (text) => {
      this.#isTimed = text !== 'off'
    })
    define('use', say`Switch this session to another context; without a name, to the current one`, (name) =>
      flags.use(name),
    )
    define('read-only', say`Refuse all changes in this session; off allows them again`, (text) =>
      flags.set('read-only', text === 'off' ? '' : 'on'),
    )
    const setFlag = async (text: string) => {
      const [name = '', ...value] = text.split(/\s+/)
      if (name !== '') await flags.set(name, value.join(' '))
      for (const word of [...flags.all.values()].flat()) notify(word)
    }
    define('set', say`Set a flag for every line, for example .set output json; without a value, unset it`, setFlag)
    server.defineCommand('undo', {
      help: say`Undo the last change made from this machine`,
      action: (text) => this.#evaluate(`meta undo ${text}`, () => server.displayPrompt()),
    })
  }

  #clearLine(server: REPLServer): void {
    server.write(null, {ctrl: true, name: 'e'})
    server.write(null, {ctrl: true, name: 'u'})
    this.#begun = ''
    this.#showPrompt()
    process.stdout.write('^C\n')
    server.displayPrompt()
  }

  readonly #onInterrupt = () => {
    const interrupt = this.#interrupt
    if (interrupt === null) return
    if (interrupt.signal.aborted) {
      this.#stopWaiting()
      return
    }
    interrupt.abort(new CodedError('CANCELED', sentence`interrupted`, {outcome: 'unknown'}))
    const {say} = this.options.words
    this.options.env.clock.after(graceMs, () => {
      if (this.#interrupt === interrupt) notify(say`still stopping; press Ctrl-C again to stop waiting for it`)
    })
  }

  readonly #onEnd = () => {
    this.#interrupt?.abort(new CodedError('CANCELED', 'the terminal was closed', {outcome: 'unknown'}))
    void Promise.race([this.#line, this.options.env.clock.sleep(graceMs)]).then(() => this.#server?.close())
  }
}
