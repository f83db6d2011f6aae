/**
 * Worker threads of this process. Their program is one CommonJS file, which is read once: threads come and go while a server
 * runs, and must match it even after an upgrade has replaced the files.
 */
import {readdirSync, readFileSync} from 'node:fs'
import {getPriority, setPriority} from 'node:os'
import {pathToFileURL} from 'node:url'
import {parentPort, Worker, workerData} from 'node:worker_threads'
import {assert} from '../../errors/assert.js'

export interface ThreadProgram {
  readonly url: string
  readonly text: string
}

export function readThreadProgram(path: string): ThreadProgram {
  return {url: pathToFileURL(path).href, text: readFileSync(path, 'utf8')}
}

export interface StartedThread<Sent> {
  /** Resolves with the reason when the thread has ended, after its last message. */
  readonly ended: Promise<string>
  /** Throws if the message cannot be cloned. */
  send(message: Sent): void
  /** Sets whether the thread keeps the process alive, which it does by default. */
  keepAlive(isNeeded: boolean): void
  /** Also ends a thread that is in an endless loop. */
  kill(): void
}

/** `bin/bundles.js` replaces `import.meta.url` by `programUrl`. */
const launcher = `
const {url, text} = require('node:worker_threads').workerData.program
const run = require('node:vm').compileFunction(text, ['require', 'programUrl'], {filename: url})
run(require('node:module').createRequire(url), url)`

/** V8's default lets the young generation of each thread grow to 48 MB. */
const resourceLimits = {maxYoungGenerationSizeMb: 12}

export function startThread<Sent, Received>(
  program: ThreadProgram,
  start: unknown,
  receive: (message: Received) => void,
): StartedThread<Sent> {
  const worker = new Worker(launcher, {eval: true, workerData: {program, start}, execArgv: [], resourceLimits})
  let failure: string | null = null
  worker.on('message', receive).on('error', (thrown) => {
    failure = String(thrown)
  })
  return {
    ended: new Promise((resolve) => worker.on('exit', (code) => resolve(failure ?? `exit code ${code}`))),
    send: (message) => worker.postMessage(message),
    keepAlive: (isNeeded) => (isNeeded ? worker.ref() : worker.unref()),
    kill: () => void worker.terminate(),
  }
}

/** Called in a thread of `startThread`. Returns its end of the message channel, and the value that it was started with. */
export function joinStarter<Start, Sent, Received>(receive: (message: Received) => void) {
  const port = parentPort
  assert(port !== null, 'the program runs on a thread of its own')
  port.on('message', receive)
  return {start: (workerData as {start: Start}).start, send: (message: Sent) => port.postMessage(message)}
}

/** Only Linux has a priority for each thread. */
export const hasThreadPriorities = process.platform === 'linux'

/**
 * Raises the niceness of a thread, by default the calling one, to 10 above the caller's. It then gets about a tenth of a normal
 * thread's CPU time, plus all idle time.
 */
export function lowerThreadPriority(thread = 0): void {
  try {
    if (hasThreadPriorities) setPriority(thread, Math.min(19, getPriority() + 10))
  } catch {
    // A sandbox may forbid it, and the thread works all the same.
  }
}

/** The ids of the threads on which V8 compiles and collects garbage in the background; none if they are unknown. */
export function v8Threads(): number[] {
  const isOfV8 = (id: string) => readFileSync(`/proc/self/task/${id}/comm`, 'utf8').includes('V8Worker')
  try {
    return readdirSync('/proc/self/task').filter(isOfV8).map(Number)
  } catch {
    return []
  }
}
