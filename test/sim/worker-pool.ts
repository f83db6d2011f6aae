/**
 * A pool of worker processes. Each worker executes one run at a time, and there are as many workers as concurrent
 * calls. If a worker hangs or dies, its run fails, and another worker replaces it.
 */
import {type ChildProcess, fork} from 'node:child_process'
import {join} from 'node:path'
import type {RunRequest, WorkerReply} from './worker.js'

/**
 * Far longer than any run takes. A run that exceeds this limit is in an endless loop in which virtual time does not
 * pass.
 */
const runMsMax = 600_000

/**
 * A simulated process that is killed leaves listeners on signals of `AbortSignal.any`. Node.js keeps such signals for ever, and
 * with them about 25 MB of each run. So a worker is replaced after this many.
 */
const runsMax = 40

interface Worker {
  readonly child: ChildProcess
  runs: number
}

export class WorkerPool {
  readonly #idle: Worker[] = []

  /** `program` is the compiled `worker.ts`. */
  constructor(private readonly program = join(import.meta.dirname, 'worker.js')) {}

  async run(request: RunRequest): Promise<WorkerReply> {
    const worker = this.#idle.pop() ?? {child: launchWorker(this.program), runs: 0}
    const reply = await replyFrom(worker.child, request)
    if (++worker.runs < runsMax) this.#idle.push(worker)
    else worker.child.disconnect()
    return reply
  }

  stop(): void {
    for (const {child} of this.#idle) child.disconnect()
  }
}

function launchWorker(program: string): ChildProcess {
  // Most objects of a run are garbage soon. With a large young generation, the garbage collector never has to copy
  // them. Inlining takes V8 longer than it saves in the few runs of a worker.
  return fork(program, {execArgv: ['--max-semi-space-size=64', '--no-turbo-inlining'], serialization: 'advanced'})
}

function replyFrom(worker: ChildProcess, request: RunRequest): Promise<WorkerReply> {
  return new Promise((resolve, reject) => {
    const finish = (settle: () => void) => {
      clearTimeout(timer)
      worker.removeAllListeners()
      settle()
    }
    const fail = (why: string) => {
      worker.kill('SIGKILL')
      finish(() => reject(new Error(`seed ${request.runConfig.seed}: ${why}`)))
    }
    const timer = setTimeout(() => fail(`no end after ${runMsMax} ms`), runMsMax)
    worker.once('message', (reply: WorkerReply) => finish(() => resolve(reply)))
    worker.once('exit', (code, signal) => fail(`the worker ended with ${code ?? signal}`))
    worker.send(request)
  })
}
