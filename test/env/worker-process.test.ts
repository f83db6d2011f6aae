/** Hands real connections to a real worker process. */
import {execFileSync} from 'node:child_process'
import {mkdtemp, rm, writeFile} from 'node:fs/promises'
import {createConnection} from 'node:net'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {text} from 'node:stream/consumers'
import {expect, onTestFinished, test} from 'vitest'
import {packageRoot} from '../../src/env/process/package-root.js'
import {acceptConnections, startWorker} from '../../src/env/process/worker-process.js'
import {freePorts} from '../harness/etcd.js'

/** Starts a worker that greets each connection and closes it. */
async function greetingWorker() {
  const directory = await mkdtemp(join(tmpdir(), 'worker-test-'))
  const script = join(directory, 'worker.mjs')
  await writeFile(
    script,
    `import {takeConnections} from ${JSON.stringify(join(packageRoot, 'dist/src/env/process/worker-process.js'))}
    takeConnections((connection) => connection.end('hello'))`,
  )
  const [program = ''] = process.argv.splice(1, 1, script)
  const worker = startWorker([], 1, () => {})
  process.argv[1] = program
  onTestFinished(async () => {
    worker.signal('SIGTERM')
    await worker.ended
    await rm(directory, {recursive: true})
  })
  return worker
}

test.runIf(process.platform === 'linux')('a connection is closed if its worker has no free descriptor', async () => {
  const worker = await greetingWorker()
  const [port = 0] = await freePorts(1)
  const server = await acceptConnections({host: '127.0.0.1', port}, worker.give)
  onTestFinished(() => void server.close())
  const greeting = () => text(createConnection(port, '127.0.0.1'))
  const limitDescriptors = (count: number) => execFileSync('prlimit', [`--pid=${worker.pid}`, `--nofile=${count}:`])
  expect(await greeting()).toBe('hello')
  limitDescriptors(3)
  expect(await greeting()).toBe('')
  limitDescriptors(256)
  expect(await greeting()).toBe('hello')
})
