import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {join} from 'node:path'
import {expect} from 'vitest'

const main = join(import.meta.dirname, '..', '..', 'dist', 'test', 'chaos', 'main.js')

/** Runs the chaos program as an operator would, and fails with all of its output, the violations first. */
export async function keepsItsPromises(seed: number, length: number, unit: 'minutes' | 'rounds'): Promise<void> {
  const args = [main, '--seed', String(seed), `--${unit}`, String(length)]
  const child = spawn(process.execPath, args, {stdio: ['ignore', 'pipe', 'inherit']})
  let said = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    said += text
  })
  const [code] = await once(child, 'close')
  const [faults, ...verdict] = said.split(/^(?=chaos: \d|the run failed)/m)
  expect(code, [...verdict, faults].join('')).toBe(0)
}
