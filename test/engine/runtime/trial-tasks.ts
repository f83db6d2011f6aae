/** Tasks for the tests of the runtime. */
import {readFileSync} from 'node:fs'
import {getPriority} from 'node:os'
import {threadId} from 'node:worker_threads'
import type {AnyTask, Region, Task} from '../../../src/engine/runtime/runtime.js'
import {assert} from '../../../src/errors/assert.js'
import {CodedError} from '../../../src/errors/coded-error.js'

/** The elements are the number of tasks that have begun, and whether they may end. */
export function newGate() {
  const cells = new Int32Array(new SharedArrayBuffer(8))
  return {cells, begun: () => Atomics.load(cells, 0), open: () => Atomics.store(cells, 1, 1)}
}

export const whereAmI: Task<null, {threadId: number; priority: number}> = {
  name: 'whereAmI',
  run: () => ({threadId, priority: getPriority()}),
}

/** Holds its thread between pauses, as a long computation does, until the gate opens. */
export const workUntilOpen: Task<{cells: Int32Array; isDeaf?: boolean}, number> = {
  name: 'workUntilOpen',
  async run({cells, isDeaf = false}, {pause}) {
    Atomics.add(cells, 0, 1)
    while (Atomics.wait(cells, 1, 0, 1) === 'timed-out') if (!isDeaf) await pause()
    return threadId
  },
}

/** Works for 0.3 ms before each of its pauses. Returns how often its thread has slept, which only Linux tells. */
export const countSleeps: Task<{pauses: number}, number> = {
  name: 'countSleeps',
  async run({pauses}, {pause}) {
    const sleeps = () =>
      Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(readFileSync('/proc/thread-self/status', 'utf8'))?.[1])
    const before = sleeps()
    for (let done = 0; done < pauses; done++) {
      for (const endMs = performance.now() + 0.3; performance.now() < endMs;);
      await pause()
    }
    return sleeps() - before
  },
}

export const fillRegion: Task<{region: Region; byte: number}, void> = {
  name: 'fillRegion',
  run: ({region, byte}, {attach}) =>
    void new Uint8Array(attach(region).buffer, region.address, region.bytes).fill(byte),
}

/** Returns what a byte of the scratch area was before. */
export const markScratch: Task<null, number> = {
  name: 'markScratch',
  run(_, {attach}) {
    const {buffer, scratch} = attach()
    return Atomics.exchange(new Uint8Array(buffer), scratch + 100_000, 7)
  },
}

/** A module whose start function is `unreachable`. */
const trapping = '0061736d01000000010401600000030201000801000a05010300000b'

export const goWrong: Task<'coded' | 'errno' | 'assert' | 'trap' | 'unclonable' | 'exit', unknown> = {
  name: 'goWrong',
  run(how, {disk}) {
    if (how === 'coded') throw new CodedError('DATA_CORRUPT', 'a block is damaged', {facts: {block: 3}})
    if (how === 'errno') return disk.open('/no/such/file')
    if (how === 'unclonable') return () => {}
    if (how === 'exit') process.exit(3)
    assert(how === 'trap', 'all is well')
    const memory = new WebAssembly.Memory({initial: 1, maximum: 1, shared: true})
    return new WebAssembly.Instance(new WebAssembly.Module(Buffer.from(trapping, 'hex')), {env: {memory}})
  },
}

interface Posted {
  /** Plain data that a worker keeps. */
  readonly kept: {readonly n: number}
  readonly words: Uint32Array
  /** How many numbers to return beside the sum; a negative count throws. */
  readonly padding?: number
  /** How often to pause. */
  readonly pauses?: number
}

/** Adds up the numbers of its input. */
export const addUp: Task<Posted, {sum: number; threadId: number; padding: number[]}> = {
  name: 'addUp',
  async run({kept, words, padding = 0, pauses = 0}, {pause}) {
    for (let left = pauses; left > 0; left--) await pause()
    if (padding < 0) throw new CodedError('PARAM_ERROR', 'as asked')
    return {sum: words.reduce((total, word) => total + word, kept.n), threadId, padding: new Array(padding).fill(1)}
  },
  packing: {
    putInput({kept, words, padding = 0, pauses = 0}, slot, keyOf) {
      slot.put(keyOf(kept))
      slot.putArray(words)
      slot.put(padding)
      slot.put(pauses)
    },
    nextInput: (slot, kept) => ({
      kept: kept(slot.next()),
      words: slot.nextWords(),
      padding: slot.next(),
      pauses: slot.next(),
    }),
    putOutput({sum, threadId, padding}, slot) {
      for (const number of [sum, threadId, padding.length, ...padding]) slot.put(number)
    },
    nextOutput: (slot) => ({
      sum: slot.next(),
      threadId: slot.next(),
      padding: Array.from({length: slot.next()}, () => slot.next()),
    }),
  },
}

export const trialTasks: readonly AnyTask[] = [
  whereAmI,
  workUntilOpen,
  fillRegion,
  markScratch,
  goWrong,
  countSleeps,
  addUp,
]
