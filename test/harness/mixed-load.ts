/** A polite client asks alone, then beside greedy ones, on processes with a small heap. */
import {setTimeout as delay} from 'node:timers/promises'
import {TestCluster} from './cluster.js'
import {GreedyClients, PoliteClient} from './greedy-clients.js'
import {residentKiB} from './process-tree.js'
import {SeededRandom, testSeed} from './random.js'

const dimension = 16
const documents = 20_000
const batch = 2_000
const heapMiB = 512

export interface MixedLoad {
  readonly quiet: PoliteClient
  readonly busy: PoliteClient
  readonly answers: ReadonlyMap<string, number>
  /** The processes that ended meanwhile, with what they printed last. */
  readonly lost: readonly string[]
  /** The resident memory of each process at its start, after the load, and `restMs` after the space was dropped. */
  readonly memory: readonly string[]
}

/** Lost processes, wrong answers to the polite client, and requests of greedy ones that nobody answered. */
export function faultsOf({busy, answers, lost}: MixedLoad): readonly string[] {
  const unanswered = [...answers.keys()].filter((answer) => / 0 /.test(answer) && !answer.includes('abandoned'))
  return [...lost, ...busy.wrong, ...unanswered]
}

/** Starts a cluster of one master, one partition server and one router, whose heaps are small. */
export async function startWithSmallHeaps(): Promise<TestCluster> {
  const {NODE_OPTIONS: options} = process.env
  process.env.NODE_OPTIONS = `--max-old-space-size=${heapMiB}`
  return TestCluster.start({embedded: true}).finally(() => {
    if (options === undefined) delete process.env.NODE_OPTIONS
    else process.env.NODE_OPTIONS = options
  })
}

export async function mixedLoad({
  quietMs,
  busyMs,
  restMs,
}: Record<'quietMs' | 'busyMs' | 'restMs', number>): Promise<MixedLoad> {
  const cluster = await startWithSmallHeaps()
  try {
    const memory = [memoryOf(cluster)]
    const fields = [{name: 'n', type: 'integer', index: {name: 'by_n', type: 'INVERTED'}}]
    await cluster.createSpace({name: 'space', partition_num: 1, replica_num: 1, dimension, fields})
    const target = {url: cluster.routers[0]?.url ?? '', db_name: 'db', space_name: 'space', dimension}
    const random = new SeededRandom(testSeed())
    for (let from = 0; from < documents; from += batch) {
      await cluster.ask('POST', '/document/upsert?timeout=60000', {
        ...target,
        url: undefined,
        dimension: undefined,
        documents: Array.from({length: batch}, (_, n) => ({
          _id: `d${from + n}`,
          n: from + n,
          v: random.vector(dimension),
        })),
      })
    }
    const quiet = new PoliteClient(target, 'd0')
    await quiet.askFor(quietMs)
    const greedy = new GreedyClients(target)
    greedy.start()
    const busy = new PoliteClient(target, 'd0')
    await busy.askFor(busyMs)
    await greedy.stop()
    const lost = cluster.all.filter(({process}) => !process.isRunning)
    memory.push(memoryOf(cluster))
    if (lost.length === 0 && restMs > 0) {
      await cluster.ask('DELETE', '/dbs/db/spaces/space?timeout=60000')
      await delay(restMs)
      memory.push(memoryOf(cluster))
    }
    return {
      quiet,
      busy,
      memory,
      answers: greedy.answers,
      lost: lost.map(({process}) => `${process.label}: ${process.output}`),
    }
  } finally {
    await cluster.stop()
  }
}

function memoryOf({all}: TestCluster): string {
  return all.map(({process: {label, pid}}) => `${label} ${Math.round(residentKiB(pid) / 1_024)} MiB`).join(', ')
}
