/** Imports during which the command or the router is killed. */
import {mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, test} from 'vitest'
import {TestCluster} from '../harness/cluster.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {until} from '../harness/until.js'

let cluster: TestCluster
let directory: string
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'import-'))
  cluster = await TestCluster.start({embedded: true, withAuth: true})
  await cluster.ask('POST', '/dbs/shop')
  const fields = [
    {name: 'n', type: 'integer'},
    {name: 'v', type: 'vector', dimension: 2, index: {type: 'FLAT'}},
  ]
  await cluster.ask('POST', '/dbs/shop/spaces', {name: 'items', partition_num: 2, replica_num: 1, fields})
})
afterAll(async () => {
  await cluster?.stop()
  await rm(directory, {recursive: true, force: true})
})

const path = (name: string) => join(directory, name)
const words = (...given: string[]) => ['documents', 'import', ...given, '--conf', cluster.conf]
const importing = (...given: string[]) => runJson([...words(...given), '--yes'])

async function count(): Promise<number> {
  const {doc_num: documents} = (await cluster.ask('GET', '/dbs/shop/spaces/items')) as {doc_num: number}
  return documents
}

test('an import that was killed goes on, and writes no document twice', async () => {
  const rows = 20_000
  const lines = Array.from({length: rows}, (_, at) => `${at},"[${at},1]"`)
  await writeFile(path('long.csv'), `n,v\n${lines.join('\n')}\n`)
  const before = await count()
  const killed = await runCli(words(path('long.csv'), '--into', 'shop/items'), {
    onStart: (child) => {
      const timer = setInterval(async () => {
        if ((await count()) === before) return
        clearInterval(timer)
        child.kill('SIGKILL')
      }, 20)
    },
  })
  expect(killed.code).toBeNull()
  const again = await importing(path('long.csv'), '--into', 'shop/items')
  const isAtStart = again.code === 0
  if (!isAtStart) {
    expect([again.code, again.body.error?.message]).toEqual([
      6,
      expect.stringMatching(/was interrupted after \d+ rows/),
    ])
    expect((await importing(path('long.csv'), '--into', 'shop/items', '--resume')).code).toBe(0)
  }
  expect((await count()) - before).toBe(rows)
  expect((await importing(path('long.csv'), '--into', 'shop/items', '--resume')).code).toBe(3)
})

test('an import that was killed still counts the rows that later ones replace', async () => {
  const lines = Array.from({length: 30_000}, (_, at) => `k${at % 20_000},${at},"[${at},1]"`)
  await writeFile(path('twice.csv'), `id,n,v\n${lines.join('\n')}\n`)
  const command = [path('twice.csv'), '--into', 'shop/items']
  const before = await count()
  let killing: Promise<unknown> | undefined
  const killed = await runCli(words(...command), {
    onStart: (child) => {
      killing = until('documents arrive', async () => (await count()) > before + 8_000).then(() =>
        child.kill('SIGKILL'),
      )
    },
  })
  await killing
  expect(killed.code).toBeNull()
  // It is resumed through another address, as after the loss of a router.
  const other = ['--router', cluster.routers[0]?.url.replace('127.0.0.1', 'localhost') ?? '']
  expect((await importing(...command, '--resume', ...other)).body.data).toMatchObject([
    {rows: 30_000, written: 20_000, replaced: 10_000},
  ])
  expect((await count()) - before).toBe(20_000)
})

test('an import waits while the router is away', async () => {
  const rows = 10_000
  await writeFile(path('away.csv'), `n,v\n${Array.from({length: rows}, (_, at) => `${at},"[${at},2]"`).join('\n')}\n`)
  const before = await count()
  const [router] = cluster.routers
  const interruption = async () => {
    await until('documents arrive', async () => (await count()) > before)
    await router?.process.end('SIGKILL')
    router?.process.start()
    await cluster.whenReady()
  }
  let interrupted: Promise<void> | undefined
  const run = await runCli(words(path('away.csv'), '--into', 'shop/items'), {
    onStart: () => {
      interrupted = interruption()
    },
  })
  await interrupted
  expect([run.code, run.stderr]).toEqual([0, expect.stringMatching(/^waiting for the cluster: http.*ECONN/m)])
  expect((await count()) - before).toBe(rows)
})
