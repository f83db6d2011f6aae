import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {join} from 'node:path'
import {expect} from 'vitest'
import {test} from '../harness/with-etcd.js'

const program = join(import.meta.dirname, '..', '..', 'dist', 'test', 'faults', 'own-machines.js')

test('a server is cut off, its port is blocked, its link flaps, or its disk is full', {
  timeout: 600_000,
}, async (context) => {
  const child = spawn(process.execPath, [program], {stdio: ['ignore', 'pipe', 'inherit']})
  // After a timeout, the namespaces end with this process.
  context.onTestFinished(() => void child.kill())
  let said = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    said += text
  })
  const [code] = await once(child, 'close')
  if (code === 77) context.skip('this machine allows no namespaces')
  expect(code, said).toBe(0)
})
