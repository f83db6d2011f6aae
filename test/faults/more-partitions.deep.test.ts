/**
 * Processes are killed at random while a space gets more partitions and clients write and read: no acknowledged write is
 * lost, and no document is there twice. `SEED=7 LAYER=deep npx vitest run test/faults/more-partitions` repeats a run.
 */
import {setTimeout as delay} from 'node:timers/promises'
import {afterEach, expect} from 'vitest'
import type {PartitionChangeState, Space} from '../../src/entity/space.js'
import {silentLog} from '../../src/env/log.js'
import {systemEnv} from '../../src/env/system-env.js'
import {EtcdStore} from '../../src/meta/etcd-store.js'
import {Keys} from '../../src/meta/keys.js'
import {type NodeProcess, request, TestCluster} from '../harness/cluster.js'
import {SeededRandom, testSeed} from '../harness/random.js'
import {until} from '../harness/until.js'
import {test} from '../harness/with-etcd.js'
import {type Ask, SpaceLoad} from '../router/space-load.js'

const seed = testSeed()
const say = (text: string) => process.stdout.write(`${text}\n`)
/** When the master that carries out the change is killed. */
const moments: readonly (PartitionChangeState | undefined)[] = ['creating', 'copying', 'sealed', 'switching']
const reached = (space: Space | null, when: PartitionChangeState) => {
  const state = space?.partition_change?.state
  return state === 'done' || moments.indexOf(state) >= moments.indexOf(when)
}

async function runnerOf({masters}: TestCluster): Promise<string> {
  const store = new EtcdStore({endpoints: masters.map(({etcd}) => etcd)}, systemEnv(silentLog))
  const duty = await store.get(new Keys('test').duty('partition_changes')).finally(() => store.close())
  return new TextDecoder().decode(duty?.value)
}

const rounds = Number(process.env.ROUNDS ?? 2)
let cluster: TestCluster
afterEach(() => cluster?.stop())

test(`masters, servers and routers are killed (SEED=${seed})`, {timeout: 1_800_000}, async () => {
  const random = new SeededRandom(seed)
  cluster = await TestCluster.start({masters: 3, ps: 3, routers: 2})
  let turn = 0
  const ask: Ask = async (method, path, body) => {
    const url = cluster.routers[++turn % cluster.routers.length]?.url ?? ''
    return (await request(url, method, path, body).catch((error: Error) => ({body: {code: -1, msg: error.message}})))
      .body
  }
  const record = async (): Promise<Space | null> => {
    const answers = await Promise.all(
      cluster.routers.map(({url}) => request(url, 'GET', '/cache/dbs/db/spaces/s').catch(() => null)),
    )
    const spaces = answers.flatMap((answer) => (answer?.body.code === 0 ? [answer.body.data as Space] : []))
    return spaces.sort((a, b) => b.version - a.version)[0] ?? null
  }
  expect(await ask('POST', '/dbs/db', {})).toMatchObject({code: 0})
  const load = await SpaceLoad.create(ask, {name: 's', mayFail: true, partition_num: 1, replica_num: 3})
  await load.fill(1_000)
  for (let round = 1; round <= rounds; round++) {
    const running = load.run({writers: 3, readers: 2})
    const {partition_num: before = 0, version = 0} = (await record()) ?? {}
    let isAsking = false
    await until('the change begins', async () => {
      // The answer is not awaited, because it may come only when the change has ended.
      if (!isAsking) {
        isAsking = true
        void ask('PUT', '/dbs/db/spaces/s?timeout=3000', {partition_num: before + 1}).then(() => {
          isAsking = false
        })
      }
      return ((await record())?.partition_change?.id ?? 0) > version
    })
    const [when = 'copying'] = [moments[round % moments.length]]
    await until(`the state ${when}`, async () => reached(await record(), when), 300_000)
    const kill = async (victim: {readonly process: NodeProcess} | undefined) => {
      say(`round ${round}: kill ${victim?.process.label} while ${(await record())?.partition_change?.state}`)
      await victim?.process.end('SIGKILL')
      await delay(random.below(1_000))
      victim?.process.start()
    }
    const runner = await runnerOf(cluster)
    const victims = [random.pick(cluster.servers), random.pick(cluster.routers)]
    await kill(cluster.masters.find(({process: {label}}) => label === runner))
    for (const victim of victims) {
      await delay(random.below(1_500))
      await kill(victim)
    }
    const ended = async () => ['done', 'undone'].includes((await record())?.partition_change?.state ?? '')
    await until('the change ends', ended, 300_000)
    await running.stop()
    await cluster.whenReady()
    const {partition_num, partition_change} = (await record()) ?? {}
    say(`round ${round}: ${partition_num} partitions, ${running.writes} writes, ${running.reads} reads`)
    expect(partition_change?.error).toBeUndefined()
    expect(partition_num).toBe(before + 1)
    expect(load.faults).toEqual([])
    await load.compare()
  }
})
