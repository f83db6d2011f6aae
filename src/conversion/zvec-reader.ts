/**
 * Reads old documents in a child process. zvec is native code that blocks its thread and crashes on some damaged files, so a
 * server never loads it. The child has only a copy of the files, and therefore always ends by SIGKILL.
 */
import {type ChildProcess, fork} from 'node:child_process'
import {createRequire} from 'node:module'
import {constants, setPriority} from 'node:os'
import {join} from 'node:path'
import type {StoredDocument} from '../entity/document.js'
import type {Space} from '../entity/space.js'
import type {Clock} from '../env/clock.js'
import {childEnvironment} from '../env/process/child-environment.js'
import {packageRoot} from '../env/process/package-root.js'
import {CodedError, configError, dataCorrupt} from '../errors/coded-error.js'
import type {OldDocuments, OldEngine} from './old-engine.js'
import type {ZvecAnswer, ZvecRequest} from './zvec-messages.js'

/** The package and the version that wrote all old data. */
export const zvecPackage = '@zvec/zvec@0.7.0'

const program = join(packageRoot, 'dist', 'src', 'conversion', 'zvec-reader-main.js')
/** A child that takes longer for one answer has hung. The first one includes opening the files. */
const answerTimeoutMs = 1_800_000
/** The signals with which damaged files end the child. Others come from outside, or from a full disk. */
const crashes: readonly string[] = ['SIGSEGV', 'SIGABRT', 'SIGFPE']

export function isZvecInstalled(): boolean {
  try {
    createRequire(program).resolve('@zvec/zvec')
    return true
  } catch {
    return false
  }
}

export function zvecReader(clock: Clock): OldEngine {
  return {
    assertInstalled() {
      if (!isZvecInstalled()) throw withoutZvec('is not installed')
    },
    open: (directory, space, signal) => new ZvecProcess(clock, directory, space, signal),
  }
}

class ZvecProcess implements OldDocuments {
  readonly #child: ChildProcess
  /** Resolves when the child has ended, with the error of a request that it did not answer. */
  readonly #ended: Promise<unknown>
  #answered: (answer: ZvecAnswer | {readonly kind: 'ended'}) => void = () => {}
  #hasEnded = false
  #hasHung = false

  constructor(
    private readonly clock: Clock,
    private readonly directory: string,
    private readonly space: Space,
    private readonly signal: AbortSignal,
  ) {
    const options = {serialization: 'advanced', execArgv: [] as string[], env: childEnvironment()} as const
    this.#child = fork(program, {stdio: ['ignore', 'ignore', 'ignore', 'ipc'], ...options})
    const kill = () => this.#child.kill('SIGKILL')
    signal.addEventListener('abort', kill)
    this.#child.on('message', (answer: ZvecAnswer) => this.#answered(answer))
    this.#ended = new Promise<string>((resolve) => {
      this.#child.on('error', ({message}) => resolve(message))
      this.#child.on('exit', (code, ending) => resolve(ending ?? `exit code ${code}`))
    }).then((cause) => {
      signal.removeEventListener('abort', kill)
      this.#hasEnded = true
      this.#answered({kind: 'ended'})
      return this.#errorOfEnd(cause)
    })
    lowerPriority(this.#child)
  }

  async *batches(): AsyncGenerator<readonly StoredDocument[]> {
    const {directory, space} = this
    let asked = this.#ask({kind: 'first', directory, space: {space_properties: space.space_properties}})
    for (let documents = await asked; documents.length > 0; documents = await asked) {
      // The child reads on while the caller works.
      asked = this.#ask({kind: 'next'})
      asked.catch(() => {})
      yield documents
    }
  }

  async close(): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.#ended
  }

  async #ask(request: ZvecRequest): Promise<readonly StoredDocument[]> {
    this.signal.throwIfAborted()
    if (this.#hasEnded || !this.#child.connected) throw await this.#ended
    const timer = this.clock.after(answerTimeoutMs, () => {
      this.#hasHung = true
      this.#child.kill('SIGKILL')
    })
    const answer = await new Promise<ZvecAnswer | {readonly kind: 'ended'}>((resolve) => {
      this.#answered = resolve
      // If the request cannot be sent, the child is ending.
      this.#child.send(request, () => {})
    })
    timer.cancel()
    if (answer.kind === 'documents') return answer.documents
    if (answer.kind === 'ended') throw await this.#ended
    if (answer.kind === 'unloadable') throw withoutZvec(`does not load on this machine (${answer.reason})`)
    throw dataCorrupt(`zvec cannot read it: ${answer.reason}`)
  }

  #errorOfEnd(cause: string): unknown {
    if (this.signal.aborted) return this.signal.reason
    if (this.#hasHung) return dataCorrupt('zvec hangs on it')
    if (crashes.includes(cause)) return dataCorrupt(`zvec crashes on it (${cause})`)
    return new CodedError('INTERNAL_ERROR', `the process that reads the old data has ended: ${cause}`, {
      retryable: true,
    })
  }
}

function lowerPriority({pid}: ChildProcess): void {
  try {
    if (pid !== undefined) setPriority(pid, constants.priority.PRIORITY_BELOW_NORMAL)
  } catch {
    // The sandbox forbids it, or the process has ended already.
  }
}

function withoutZvec(fault: string): CodedError {
  return configError(
    `its data is of version 0.3 or earlier and was left as it is: converting it needs the optional package ${zvecPackage}, which ${fault}. Install vearchctl again with npm's option --include=optional`,
  )
}
