/**
 * Runs scenarios as readable scripts. Each file in `scripts/` controls real cores command by command, with the expected
 * output below each command. `UPDATE_SCRIPTS=1 npx vitest run test/raft/scripts.test.ts` writes the outputs again;
 * review them before you commit them.
 *
 * The commands are listed in `network/script.ts`.
 */
import {readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, test} from 'vitest'
import {reportFigures} from '../harness/figures.js'
import {Script} from './network/script.js'
import {parseScript, printScript} from './network/script-text.js'

const folder = join(import.meta.dirname, 'scripts')
const files = readdirSync(folder).filter((name) => name.endsWith('.txt'))
const isUpdating = process.env.UPDATE_SCRIPTS !== undefined

describe('scripts', () => {
  test.each(files)('%s', (file) => {
    const path = join(folder, file)
    const text = readFileSync(path, 'utf8')
    const script = new Script()
    const steps = parseScript(text).map((step) => {
      return step.command === null ? step : {...step, output: script.run(step.command)}
    })
    const printed = printScript(steps)
    if (isUpdating) writeFileSync(path, printed)
    else expect(printed).toBe(text)
  })

  test('cover at least 45 scenarios and 800 commands', () => {
    const steps = files.flatMap((file) => parseScript(readFileSync(join(folder, file), 'utf8')))
    const commands = steps.filter(({command}) => command !== null)
    reportFigures('scripts', {scripts: files.length, steps: commands.length})
    expect(files.length).toBeGreaterThanOrEqual(45)
    expect(commands.length).toBeGreaterThanOrEqual(800)
  })
})
