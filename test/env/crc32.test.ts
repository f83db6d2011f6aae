import {spawnSync} from 'node:child_process'
import {join} from 'node:path'
import {crc32 as zlibCrc32} from 'node:zlib'
import * as fc from 'fast-check'
import {expect, test} from 'vitest'
import {crc32} from '../../src/env/files/crc32.js'
import {packageRoot} from '../../src/env/process/package-root.js'

const compiled = JSON.stringify(join(packageRoot, 'dist/src/env/files/crc32.js'))

function run(script: string, flags: readonly string[] = []) {
  return spawnSync(process.execPath, [...flags, '-e', script], {encoding: 'utf8', timeout: 30_000})
}

test('is the checksum of zlib, with which earlier versions wrote their files', () => {
  const content = fc.uint8Array({maxLength: 5_000, size: 'max'})
  const memory = fc.constantFrom(ArrayBuffer, SharedArrayBuffer)
  const initial = fc.oneof(fc.nat(0xffffffff), fc.constantFrom(0, 2 ** 31, 0xffffffff, undefined))
  fc.assert(
    fc.property(content, memory, fc.nat(70), initial, (content, Memory, offset, initial) => {
      const view = new Uint8Array(new Memory(offset + content.length + 1), offset, content.length)
      view.set(content)
      expect(crc32(view, initial)).toBe(zlibCrc32(content, initial))
    }),
  )
})

test.each([
  {when: 'the package can be loaded', flags: [], isLoaded: true},
  {when: 'the package cannot be loaded', flags: ['--no-addons'], isLoaded: false},
])('gives that checksum if $when', ({flags, isLoaded}) => {
  const script = `
    const {crc32} = require(${compiled})
    const isLoaded = () => Object.keys(require.cache).some((path) => /crc32.*[.]node$/.test(path))
    console.log(JSON.stringify([isLoaded(), crc32(Buffer.alloc(4_096, 'abc'), 7), isLoaded()]))`
  const printed = JSON.stringify([false, zlibCrc32(Buffer.alloc(4_096, 'abc'), 7), isLoaded])
  expect(run(script, flags)).toMatchObject({status: 0, stdout: `${printed}\n`, stderr: ''})
})

// The exit of a thread can crash a process if it unloads a compiled module that no other thread has loaded.
test('a process survives the end of threads that are computing checksums', () => {
  const thread = `
    const {crc32} = require(${compiled})
    crc32(Buffer.alloc(4_096))
    require('node:worker_threads').parentPort.postMessage('computing')
    for (;;) crc32(Buffer.alloc(4_096))`
  const script = `
    for (let left = 5; left > 0; left--) {
      const worker = new worker_threads.Worker(${JSON.stringify(thread)}, {eval: true, execArgv: []})
      await events.once(worker, 'message')
      await worker.terminate()
    }`
  expect(run(script)).toMatchObject({status: 0, stderr: ''})
})
