import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {expect, test} from 'vitest'
import {Contexts} from '../../../src/admin/session/contexts/contexts.js'
import {SessionFlags} from '../../../src/cli/repl/session-flags.js'
import {systemDisk} from '../../../src/env/disk.js'

const noContexts = new Contexts(systemDisk, {XDG_CONFIG_HOME: join(tmpdir(), 'no-contexts')}, true)

test.each([
  ['on', true],
  ['true', true],
  ['off', false],
  ['false', false],
  ['', false],
])('.set yes %s', async (value, isOn) => {
  const flags = new SessionFlags(new Map(isOn ? [] : [['yes', ['--yes']]]), noContexts)
  await flags.set('yes', value)
  expect([...flags.all.values()]).toEqual(isOn ? [['--yes']] : [])
})

test.each(['no', '0', 'never'])('.set yes %s is refused, and does not turn confirmations off', async (value) => {
  const flags = new SessionFlags(new Map(), noContexts)
  await expect(flags.set('yes', value)).rejects.toMatchObject({errorName: 'USAGE'})
  expect(flags.all.size).toBe(0)
})
