import {readdir, readFile} from 'node:fs/promises'
import {join} from 'node:path'
import {expect, test} from 'vitest'
import {childEnvironment} from '../../src/env/process/child-environment.js'

test('a child gets all variables but those by which systemd talks with the service', () => {
  const kept = {PATH: '/bin', INVOCATION_ID: 'a', VEARCH_LISTEN_HOST: 'b'}
  const watchdog = {WATCHDOG_USEC: '1', WATCHDOG_PID: '7'}
  const sockets = {NOTIFY_SOCKET: '/run/notify', LISTEN_FDS: '1', LISTEN_PID: '7', LISTEN_FDNAMES: 'http'}
  expect(childEnvironment({...kept, ...watchdog, ...sockets})).toEqual(kept)
})

test('every file that starts processes uses it, except the one that reports to systemd and one that passes only PATH', async () => {
  const source = join(import.meta.dirname, '..', '..', 'src')
  const paths = (await readdir(source, {recursive: true})).filter((path) => path.endsWith('.ts')).sort()
  const texts = await Promise.all(paths.map((path) => readFile(join(source, path), 'utf8')))
  const inherits = (text = '') => text.includes("'node:child_process'") && !text.includes('childEnvironment()')
  expect(paths.filter((_, at) => inherits(texts[at]))).toEqual([
    'env/process/process-info.ts',
    'env/process/systemd.ts',
  ])
})
