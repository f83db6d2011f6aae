/** What a load costs a server in time, bytes written and disk, and what 1 % more documents cost after it. */
import {comparedBuilds} from '../builds.js'
import {type Goal, goalRow, median, type Row} from '../table.js'
import {megabytes} from './allocated-bytes.js'
import {type Batches, type BenchServer, withServers} from './bench-server.js'
import {type DataSet, dataSets, sumsOf} from './data-set.js'
import {progress, type Settings} from './settings.js'

export interface Cost {
  readonly seconds: number
  readonly cpuSeconds: number
  readonly bytesStored: number
}

const goals = {
  loadTime: {must: 0.4, aim: 0.2},
  bytesWritten: {must: 8, aim: 5},
  disk: {must: 1.6, aim: 1.3},
  stepPercent: {must: 5, aim: 2},
} satisfies Record<string, Goal>

/** A load is short, and the speed of a machine varies, so the builds take turns. A ratio is the median of these rounds. */
const loadRounds = 5

export async function loadSection(settings: Settings): Promise<Row[]> {
  const set = await setOfSize(settings)
  const rows: Row[] = []
  const costs = new Map<string, Cost[]>()
  for (let round = 1; round <= loadRounds; round++) {
    for (const [name, program] of comparedBuilds()) {
      progress(`${set.name}: loading ${name}`)
      await withServers(async (start) => {
        const server = await start(set, {program})
        const cost = await loadCost(server, server.preparedBatches(0, set.documents))
        costs.set(name, [...(costs.get(name) ?? []), cost])
        if (round < loadRounds) return
        const own = await loadRows(`${set.name}, ${name}`, server, cost)
        rows.push(...(rows.length === 0 ? own : own.map(({what, figure}) => ({what, figure}))))
      })
    }
  }
  const [own, baseline] = costs.values()
  if (own === undefined || baseline === undefined) return rows
  const ratioRow = (what: string, time: 'seconds' | 'cpuSeconds') => {
    const pairs = own.map((cost, round) => [cost[time], baseline[round]?.[time] ?? Number.NaN] as const)
    const ratio = median(pairs.map(([a, b]) => a / b))
    const each = pairs.map(([a, b]) => `${a.toFixed(1)} of ${b.toFixed(1)} s`).join(', ')
    return goalRow(`this build / baseline: ${what}`, `${ratio.toFixed(2)}: ${each}`, ratio, goals.loadTime)
  }
  return [...rows, ratioRow('time until indexed', 'seconds'), ratioRow('processor time', 'cpuSeconds')]
}

/** Loads the rows, and ends with a checkpoint, so that no work is left for later. */
export async function loadCost(server: BenchServer, batches?: Batches): Promise<Cost> {
  const before = await server.figures()
  const seconds = await server.load(batches)
  await server.checkpoint()
  const after = await server.figures()
  return {
    seconds,
    cpuSeconds: after.cpuSeconds - before.cpuSeconds,
    bytesStored: after.bytesStored - before.bytesStored,
  }
}

/** Lets the server rest first. */
export async function loadRows(title: string, server: BenchServer, cost: Cost): Promise<Row[]> {
  await server.rest()
  const timesRaw = (what: string, bytes: number, goal: Goal | null): Row => {
    const times = bytes / server.rawBytes()
    const figure = `${megabytes(bytes)}: ${times.toFixed(2)} times the data`
    return goal === null ? {what: `${title}: ${what}`, figure} : goalRow(`${title}: ${what}`, figure, times, goal)
  }
  return [
    {
      what: `${title}: load until indexed`,
      figure: `${cost.seconds.toFixed(1)} s; ${cost.cpuSeconds.toFixed(1)} s of processor`,
    },
    timesRaw('written, with the log', cost.bytesStored, goals.bytesWritten),
    // The goal is for 384 dimensions. Beside shorter vectors, the links of the graph weigh more.
    timesRaw('on disk, without the log', await server.bytesOnDisk(), server.set.dimension < 384 ? null : goals.disk),
  ]
}

/**
 * Each step is indexed, checkpointed and backed up. The whole is the load before the steps, and its backup. The processor
 * time of a step includes that of the idle server while it waits for its build.
 */
export async function stepSection(settings: Settings): Promise<Row[]> {
  const whole = await setOfSize(settings)
  // The rows of the steps must be in the set too.
  const stepRows = Math.floor(whole.documents / (100 + settings.steps))
  const set = {...whole, documents: 100 * stepRows}
  const rows: Row[] = []
  for (const [name, program] of comparedBuilds()) {
    progress(`${set.name}: steps of ${name}`)
    const goal = rows.length === 0 ? goals.stepPercent : {}
    await withServers(async (start) => {
      const server = await start(set, {program})
      const load = await loadCost(server)
      const firstBackup = await server.backUp()
      const sums = {cpuSeconds: 0, bytesStored: 0, backups: 0}
      for (let step = 0; step < settings.steps; step++) {
        const from = set.documents + step * stepRows
        const {cpuSeconds, bytesStored} = await loadCost(server, server.batches(from, from + stepRows))
        sums.cpuSeconds += cpuSeconds
        sums.bytesStored += bytesStored
        sums.backups = (await server.backUp()) - firstBackup
      }
      const shareRow = (what: string, sum: number, ofWhole: number, text: (value: number) => string) => {
        const percent = (100 * sum) / settings.steps / ofWhole
        const figure = `${text(sum / settings.steps)} of ${text(ofWhole)}: ${percent.toFixed(1)} %`
        return goalRow(`${name}, ${stepRows} documents beside ${set.documents}: ${what}`, figure, percent, goal)
      }
      rows.push(
        shareRow('processor', sums.cpuSeconds, load.cpuSeconds, (seconds) => `${seconds.toFixed(2)} s`),
        shareRow('written', sums.bytesStored, load.bytesStored, megabytes),
        shareRow('backup', sums.backups, firstBackup, megabytes),
      )
    })
  }
  return rows
}

/** The first data set, or sums of its vectors if it has fewer than the settings ask for. */
export async function setOfSize(settings: Settings, documents = settings.documents): Promise<DataSet> {
  const [set] = await dataSets({...settings, documents})
  return documents === null || documents === set.documents ? set : sumsOf(set, documents)
}
