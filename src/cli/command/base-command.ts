/**
 * Base class of all commands. A command parses its flags, calls one function of `admin` and returns the result.
 *
 * - `run()` returns rows and their view. The base class shows them, so text, JSON, the REPL and tests use the same value.
 * - Data goes to stdout, everything else to stderr. An error is text on stderr or, with `--json`, an envelope on stdout; the exit
 *   code is the same (`vearchctl help exit-codes`).
 * - `session` opens connections only when it is first used, and has one deadline for the whole command.
 * - Every change goes through `carryOut`: it shows the plan, asks for a confirmation, and only then provides a writer.
 *   If the command fails afterwards, its error lists what the writer has changed.
 * - Clients, prompts and table libraries are imported where they are used, so that other commands start quickly.
 *
 * Reading order: `output/view.ts` (what a command returns), this file, `output/present.ts` (how it is shown), `host.ts` (shell or REPL),
 * `output/failure.ts`, `words.ts` (languages).
 */
import type {ArgInput, FlagInput, InferredArgs, InferredFlags} from '@oclif/core/interfaces'
import {messageText} from '../../admin/messages/message.js'
import type {GuardedWriter} from '../../admin/session/changes/guarded-writer.js'
import {stateDirectory} from '../../admin/session/changes/journal.js'
import {overrule, type Proposal, type ProposedStep, proposalListing} from '../../admin/session/changes/proposal.js'
import {Connections} from '../../admin/session/connections.js'
import {Contexts} from '../../admin/session/contexts/contexts.js'
import {chooseTarget} from '../../admin/session/contexts/target.js'
import {Session} from '../../admin/session/session.js'
import type {PreparedAction} from '../../admin/topics/nodes/prepared-action.js'
import type {Context} from '../../config/context.js'
import {sentence, type Text} from '../../entity/sentence.js'
import type {Env} from '../../env/env.js'
import {type Log, type LogFields, makeLog, silentLog} from '../../env/log.js'
import {systemEnv} from '../../env/system-env.js'
import {CodedError, misuse, toCodedError} from '../../errors/coded-error.js'
import type {CommandSet} from '../command-set.js'
import {globalFlags, nodeTimeoutMsDefault, type OutputFormat, timeoutMsDefault} from '../flags/global-flags.js'
import {contextOf, targetOf} from '../flags/target-flags.js'
import {currentHost, type Host, ShellHost} from '../host.js'
import {approve, passwordPrompt} from '../input/approve.js'
import {failureOf, wantsJson, withChanges} from '../output/failure.js'
import {jsonText, notify, notifyWarning} from '../output/output.js'
import type {PresentOptions} from '../output/present.js'
import {type Result, shown, shownRows, type View} from '../output/view.js'
import {parse} from '../parameters/parse.js'
import type {Parameters} from '../parameters/usual-line.js'
import {planView} from '../views/plan-view.js'
import {englishWords, type Words, wordsFor} from '../words.js'

type FlagsOf<C> = C extends {flags: infer F} ? InferredFlags<F> : unknown
type ArgsOf<C> = C extends {args: infer A} ? InferredArgs<A> : unknown
type Invocation = [argv: readonly string[], commands: CommandSet, id: string]

export abstract class BaseCommand<C extends Parameters> {
  // help, completion and the command line library's manifest are built from these static fields
  static summary = ''
  static description?: string
  static examples: string[] = []
  /** Alternative ids of the command. */
  static aliases: string[] = []
  /** Ids of earlier commands that this one has taken over. Help and completion do not list them. */
  static hiddenAliases: string[] = []
  static hidden = false
  static args: ArgInput = {}
  static flags: FlagInput = {}
  static baseFlags = globalFlags
  /** Whether the command refuses more words than it has arguments. */
  static strict = true

  /** Flags of this command. */
  protected flags!: FlagsOf<C>
  /** Flags that every command has. */
  protected globals!: InferredFlags<typeof globalFlags>
  protected args!: ArgsOf<C>
  /** All words that are not flags, for commands that take any number of them. */
  protected argvWords: readonly string[] = []
  /** Names of the flags given on the command line. */
  protected typedFlags: ReadonlySet<string> = new Set()
  protected env!: Env
  protected words: Words = englishWords
  readonly #host: Host = currentHost.getStore() ?? new ShellHost()
  #connections: Connections | null = null
  /** Why `#connections` is null. */
  #targetError: unknown = new Error('no cluster is asked before the flags are parsed')
  #session: Session | null = null
  #contexts: Contexts | null = null
  /** Deadline of the whole command without `--timeout`. */
  protected timeoutMs: number = timeoutMsDefault

  constructor(
    protected readonly argv: readonly string[],
    /** All commands of the program. */
    protected readonly commands: CommandSet,
    /** The id or the alias by which this command was called. */
    protected readonly id: string,
  ) {}

  static async run(this: new (...call: Invocation) => BaseCommand<Parameters>, ...call: Invocation): Promise<void> {
    await new this(...call).#execute()
  }

  abstract run(): Promise<Result<unknown>>

  /** Session with the cluster that the flags select. */
  protected get session(): Session {
    this.#session ??= this.#begin(this.interrupt)
    return this.#session
  }

  /** Starts a new session with a full deadline, for a command that repeats itself. */
  protected anew(interrupt: AbortSignal): Session {
    this.#session?.end()
    this.#session = this.#begin(interrupt)
    return this.#session
  }

  /** The context that a flag of the command names in place of `--context`. */
  protected get ownContext(): string | undefined {
    return undefined
  }

  /** Lends `read` a session that cannot change the cluster of another context. Flags and variables do not apply to it. */
  protected async withContext<T>(name: string, read: (session: Session) => Promise<T>): Promise<T> {
    const sources = {named: name, flags: {isReadOnly: true}, environment: {}, inUse: null}
    const target = chooseTarget({...sources, contexts: await this.contexts.targets()})
    const connections = new Connections(target, {...this.env, secrets: {}, askPassword: passwordPrompt(this.words)})
    const session = new Session(connections, this.session.options)
    return read(session).finally(() => session.close())
  }

  protected get contexts(): Contexts {
    this.#contexts ??= new Contexts(this.env.disk, this.#host.environment, this.globals['dry-run'])
    return this.#contexts
  }

  /** For changes outside the cluster, which need no plan. */
  protected announceDryRun(): void {
    const {say} = this.words
    if (this.globals['dry-run']) notify(say`Dry run, nothing changed.`)
  }

  /** The cluster settings given as flags on the command line. */
  protected typedContext(): Context {
    return contextOf(this.globals, this.typedFlags)
  }

  /** Whether the command handles `--watch` itself. */
  protected get watchesItself(): boolean {
    return false
  }

  /** Whether the command may write to a cluster that has no records, because it brings them back. */
  protected readonly createsRecords: boolean = false

  /** Output format without `--output`. */
  protected get formatDefault(): OutputFormat {
    return 'table'
  }

  protected get hasScreen(): boolean {
    return this.#host.hasScreen
  }

  protected get interrupt(): AbortSignal {
    return this.#host.interrupt
  }

  protected get environment(): Host['environment'] {
    return this.#host.environment
  }

  /**
   * Shows the plan, asks for a confirmation and lets `act` make the change. A dry run returns the plan instead. Errors:
   * NOT_FOUND for a cluster without records; GUARD_FAILED if changes are not allowed, the cluster lacks a capability or a safety check
   * objects; UNCONFIRMED.
   */
  protected async carryOut<Row>(
    plan: Proposal,
    act: (writer: GuardedWriter) => Promise<Result<Row>>,
  ): Promise<Result<Row> | Result<ProposedStep>> {
    this.warnOfRowFlags()
    const forced = this.globals.force ?? []
    const writer = await this.session.writer()
    for (const capability of plan.needs) await this.session.require(capability, forced)
    if (writer === null) {
      notify(this.words.planned)
      return shown(proposalListing(plan, forced), planView)
    }
    if (!this.createsRecords) await this.session.requireCluster()
    overrule(plan, forced)
    if (plan.needsApproval) await this.agree(plan)
    return act(writer)
  }

  /** `--filter` and `--limit` shorten the table of a plan or of its result, which then looks as if the change were smaller. */
  protected warnOfRowFlags(): void {
    for (const name of ['filter', 'limit'] as const)
      if (this.presentation[name] !== null)
        notifyWarning(this.words, sentence`--${name} does not choose what this command changes`)
  }

  /** `carryOut` for an action that knows how to apply itself. */
  protected change<Row>({plan, apply}: PreparedAction<Row>, view: View<Row>) {
    return this.carryOut(plan, async (writer) => shown(await apply(writer), view))
  }

  /** Shows the plan and asks for a confirmation. Errors: UNCONFIRMED. */
  protected async agree(plan: Proposal): Promise<void> {
    const {isProtected, context} = this.session.target
    const cluster = await this.session.cluster()
    const {yes, confirm = null} = this.globals
    const protectedContext = isProtected ? context : null
    await this.session.onItsOwnTime(() => approve(plan, {yes, confirm, protectedContext, cluster, words: this.words}))
  }

  /** Shows rows as they arrive, until they end, the user interrupts, or `--timeout` is over. The returned result is empty. */
  protected async stream<Row>(
    view: View<Row>,
    rows: (signal: AbortSignal) => AsyncIterable<Row>,
  ): Promise<Result<Row>> {
    const {streamRows} = await import('../output/stream.js')
    const {timeout = null} = this.globals
    const source = await this.session.connections.place()
    const options = {presentation: this.presentation, clock: this.env.clock, source, interrupt: this.#host.interrupt}
    await this.session.onItsOwnTime(() => streamRows(rows, view, {...options, forMs: timeout}))
    return {...shownRows([], view), isShown: true}
  }

  /** For a command that cannot show what it would do. */
  protected refuseDryRun(hint?: Text): void {
    const detail = sentence`${this.id.replaceAll(':', ' ')} has no dry run`
    if (this.globals['dry-run']) throw misuse(detail, hint)
  }

  async #prepare(): Promise<void> {
    this.words = await wordsFor(this.argv, this.#host.environment)
    const {args: ownArgs, flags: ownFlags, strict} = this.constructor as unknown as Parameters
    const parameters = {args: ownArgs, flags: {...globalFlags, ...ownFlags}, strict}
    const {flags, args, words, typed} = await parse(this.argv, parameters, this.id)
    this.flags = flags as typeof this.flags
    // A command's own `--at` or `--key` must not be read as the global flag of that name.
    const shadowed = ['at', 'key'].filter((name) => name in ownFlags).map((name) => [name, undefined])
    this.globals = {...flags, ...Object.fromEntries(shadowed)} as typeof this.globals
    this.args = args as typeof this.args
    this.argvWords = words.map(String)
    this.env = systemEnv(this.globals.debug ? stderrLog({}) : silentLog)
    this.typedFlags = typed
    try {
      const {ownContext: context} = this
      const target = await (context === undefined
        ? targetOf(this.globals, typed, this.contexts)
        : targetOf({...this.globals, context}, new Set([...typed, 'context']), this.contexts))
      if (target.language !== null) this.words = await wordsFor(this.argv, this.#host.environment, target.language)
      const askPassword = passwordPrompt(this.words)
      this.#connections = this.#host.connect(target, {...this.env, secrets: this.#host.environment, askPassword})
    } catch (thrown) {
      // a command that needs no cluster still works: it may be the one that repairs the contexts
      this.#targetError = thrown
    }
  }

  /** Runs the command once, or repeatedly with `--watch`, and shows the result. */
  async #execute(): Promise<void> {
    try {
      await this.#prepare()
      const {watch} = this.globals
      if (watch === undefined || this.watchesItself) {
        const result = await this.#result()
        await this.#host.show(result, this.presentation)
        await result.afterwards?.()
      } else {
        const {watchRows} = await import('../output/watch.js')
        const options = {everyMs: watch, presentation: this.presentation, env: this.env}
        await watchRows(() => this.#again(), {...options, signal: this.#host.interrupt})
      }
    } catch (thrown) {
      await this.#fail(thrown)
    } finally {
      this.#session?.end()
      if (this.#connections !== null) await this.#host.release(this.#connections)
    }
  }

  async #again(): Promise<Result<unknown>> {
    this.anew(this.interrupt)
    return this.#result()
  }

  /** Runs the command, and tells a cluster that does not exist from one that lacks something. */
  async #result(): Promise<Result<unknown>> {
    // if etcd cannot tell whether the cluster exists, the command's own result or error stands
    const absence = async (thrown?: unknown) => (await this.#session?.absence(thrown).catch(() => null)) ?? null
    const result = await this.run().catch(async (thrown: unknown) => {
      throw (await absence(thrown)) ?? thrown
    })
    const isEmptyList = result.rows.length === 0 && result.isShown !== true && result.text === undefined
    const error = isEmptyList ? await absence() : null
    if (error !== null) throw error
    const {warnings = []} = this.#session ?? {}
    if (warnings.length === 0) return result
    return {...result, warnings: [...warnings, ...result.warnings], leadingWarnings: warnings.length}
  }

  async #fail(thrown: unknown): Promise<void> {
    const signal = this.#session?.signal
    const cause = signal?.aborted === true && !isMoreSpecific(thrown, signal.reason) ? signal.reason : thrown
    const {error, hint} = await this.#examined(cause).catch(() => ({error: cause, hint: null}))
    const failure = withChanges(failureOf(error, this.words), this.#session)
    await this.#host.fail(hint === null ? failure : {...failure, hint}, this.argv, this.words)
    if (this.argv.includes('--debug') && thrown instanceof Error) notify(thrown.stack ?? '')
  }

  /** Finds out whether etcd caused the error. The hint says what to do then. */
  async #examined(cause: unknown): Promise<{readonly error: unknown; readonly hint: string | null}> {
    if (this.#session === null || !(cause instanceof CodedError)) return {error: cause, hint: null}
    const {checkedTimeout, storeAdvice} = await import('../../admin/topics/masters/store-advice.js')
    const error = await checkedTimeout(this.#session, cause)
    const advice = await storeAdvice(this.#session, error)
    const catalogue = wantsJson(this.argv) ? {} : this.words.catalogue
    return {error, hint: advice === null ? null : messageText(advice, catalogue)}
  }

  #begin(interrupt: AbortSignal): Session {
    if (this.#connections === null) throw this.#targetError
    const {timeout = this.timeoutMs, 'node-timeout': nodeTimeout = nodeTimeoutMsDefault, verbose} = this.globals
    return new Session(this.#connections, {
      timeoutMs: timeout,
      isTimeoutTyped: this.typedFlags.has('timeout'),
      nodeTimeoutMs: nodeTimeout,
      isDryRun: this.globals['dry-run'],
      stateDirectory: stateDirectory(this.#host.environment),
      interrupt,
      ...(verbose ? {onAsk: notify} : {}),
    })
  }

  protected get presentation(): PresentOptions {
    const {output, json, quiet, columns, filter, sort, limit, color, verbose, snapshot, at} = this.globals
    const format = json ? 'json' : quiet ? 'name' : (output?.format ?? this.formatDefault)
    return {
      format,
      path: output?.path ?? '',
      columns: columns ?? null,
      filter: filter ?? null,
      sort: sort ?? null,
      limit: limit ?? null,
      headers: !this.globals['no-headers'],
      truncate: !this.globals['no-truncate'],
      guardsFormulas: !this.globals['no-formula-guard'],
      color: color === 'always' || color === 'never' ? color : 'auto',
      // Rows that are not the present state must say so.
      hasSource: verbose || snapshot !== undefined || at !== undefined,
      words: this.words,
    }
  }
}

/**
 * Whether the error of an interrupted call is more useful than the reason of the interruption. That is the case for an error that
 * waited for the deadline itself, and for a plan that says how to continue.
 */
function isMoreSpecific(thrown: unknown, reason: unknown): boolean {
  if (!(thrown instanceof CodedError)) return false
  const isForReason = thrown.errorName === toCodedError(reason).errorName && thrown.hint !== undefined
  return thrown.errorName === 'NOT_YET' || isForReason
}

/** The log of `--debug`. */
function stderrLog(always: LogFields): Log {
  return makeLog(
    (_, event, fields) => notify(`${event} ${jsonText({...always, ...fields})}`),
    (fields) => stderrLog({...always, ...fields}),
  )
}
