/**
 * A worker's side. It begins every task at once, and its tasks take turns at their pauses, so a short task does not wait for the
 * end of a long one. A task that has the thread to itself is rarely interrupted.
 */
import {nextTurn, systemClock} from '../../env/clock.js'
import {systemDisk} from '../../env/disk.js'
import {GarbageSweep} from '../../env/process/garbage-sweep.js'
import {joinStarter, lowerThreadPriority} from '../../env/process/threads.js'
import {assert} from '../../errors/assert.js'
import {attachArena, homeArena} from './arena.js'
import {throwIfGone} from './canceled.js'
import {Mailbox, runtimeSide, type Slot, workerSide} from './mailbox.js'
import type {AnyTask, AttachedArena, Region} from './runtime.js'
import {thrownData, type WorkerOrder, type WorkerReport, type WorkerStart} from './worker-messages.js'

/** One pause in so many lets the event loop turn in any case, for the sake of its timers. */
const pausesPerTurn = 64
/** Tasks that have paused get their turn after so many from the mailbox. */
const postedPerTurn = 8
/**
 * While the server gets small requests, a build sleeps this long after each such time of work. A low priority is not enough: a thread
 * that waits for the core may get it only at the kernel's next tick, up to 4 ms later.
 */
const [napMs, workMs] = [0.05, 0.2]

export function serveTasks(tasks: readonly AnyTask[]): void {
  const {start, send} = joinStarter<WorkerStart, WorkerReport, WorkerOrder>(obey)
  const tasksByName = new Map(tasks.map((task) => [task.name, task]))
  const attached = new Map<number, AttachedArena>()
  const callers = new Map<number, {aborted: boolean}>()
  const mailbox = new Mailbox(start.mailbox)
  const kept = new Map<number, unknown>()
  const keptValue = <Value>(key: number) => kept.get(key) as Value
  const sweep = new GarbageSweep(systemClock, () => Atomics.load(start.hasSmallRequests, 0) === 1)
  let ordersReceived = 0
  let pauses = 0
  let nappedAtMs = 0

  assert(tasksByName.size === tasks.length, 'every task has a name of its own')
  if (start.work === 'builds') lowerThreadPriority()
  mailbox.setAsleep(workerSide, true)
  send(['ready'])

  function obey(order: WorkerOrder): void {
    ordersReceived = (ordersReceived + 1) | 0
    if (order[0] === 'run') void run(order[1], order[2], order[3], null)
    else if (order[0] === 'keep') kept.set(order[1], order[2])
    else if (order[0] === 'forget') forget(order[1])
    else if (order[0] === 'cancel') cancel(order[1])
    else if (order[0] === 'add') start.arenas.set(order[1], order[2])
    else if (order[0] === 'drop') drop(order[1])
    emptyMailbox()
  }

  function emptyMailbox(): void {
    for (let tasks = 0; tasks < postedPerTurn || callers.size === 0; tasks++) {
      let id = mailbox.firstWaiting()
      if (id === 0) {
        mailbox.setAsleep(workerSide, true)
        id = mailbox.firstWaiting()
        if (id === 0) return
        mailbox.setAsleep(workerSide, false)
      }
      // The task may need what those orders bring, and each of them leads here again.
      if (hasOrders()) return
      const slot = mailbox.take(id)
      if (slot !== undefined) void run(id, keptValue(slot.rewind().nextInteger()), null, slot)
    }
    systemClock.soon(emptyMailbox)
  }

  function hasOrders(): boolean {
    return ((Atomics.load(start.ordersSent, 0) - ordersReceived) | 0) > 0
  }

  async function run(id: number, name: string, sent: unknown, slot: Slot | null): Promise<void> {
    const caller = {aborted: false}
    callers.set(id, caller)
    const pause = () => {
      throwIfGone(caller)
      if (start.work !== 'searches') giveWay()
      const isAlone = callers.size === 1 && !hasOrders() && mailbox.firstWaiting() === 0
      return isAlone && ++pauses % pausesPerTurn !== 0 ? undefined : nextTurn(systemClock)
    }
    try {
      const task = tasksByName.get(name)
      assert(task !== undefined, `workers know the task ${name}`)
      const input = slot === null ? sent : task.packing?.nextInput(slot, keptValue)
      const running = task.run(input as never, {disk: systemDisk, attach, pause})
      const output = running instanceof Promise ? await running : running
      if (slot !== null) task.packing?.putOutput(output, slot.rewind())
      if (slot === null || slot.hasOverflowed) send(['done', id, output])
      else {
        mailbox.answer(slot)
        if (mailbox.setAsleep(runtimeSide, false)) send(['wake'])
      }
    } catch (thrown) {
      send(['failed', id, thrownData(thrown)])
    }
    callers.delete(id)
    // The input of a flush is a whole tail.
    if (start.work === 'urgent builds') sweep.request()
  }

  function giveWay(): void {
    if (systemClock.nowMs() - nappedAtMs < workMs) return
    // It returns at once unless the element is 1.
    Atomics.wait(start.hasSmallRequests, 0, 1, napMs)
    nappedAtMs = systemClock.nowMs()
  }

  function forget(key: number): void {
    if (ArrayBuffer.isView(kept.get(key))) sweep.request()
    kept.delete(key)
  }

  function cancel(id: number): void {
    const caller = callers.get(id)
    if (caller !== undefined) caller.aborted = true
  }

  function attach(region?: Region): AttachedArena {
    const id = region?.arena ?? homeArena
    const known = attached.get(id)
    if (known !== undefined) return known
    const memory = start.arenas.get(id)
    assert(memory !== undefined, 'a region is not used after its release')
    const arena = attachArena(start.kernels, memory, start.number)
    attached.set(id, arena)
    return arena
  }

  function drop(id: number): void {
    start.arenas.delete(id)
    attached.delete(id)
    sweep.request()
  }
}
