import {readFileSync} from 'node:fs'
import {expect, test} from 'vitest'
import {carriedFlags, isOfTarget, redefinedFlags, withCarried} from '../../src/cli/flags/carried-flags.js'
import {globalFlags} from '../../src/cli/flags/global-flags.js'

const globals = {
  etcd: ['a:1', 'b:2'],
  cluster: 'c',
  timeout: 500,
  output: {format: 'jsonpath', path: '[0].id'},
  force: ['quorum', 'leader'],
  'read-only': true,
  user: 'from the environment',
}
const carried = carriedFlags(globals, new Set(['etcd', 'cluster', 'timeout', 'output', 'force', 'read-only', 'own']))
const target = ['--etcd=a:1,b:2', '--cluster=c', '--timeout=500ms']
const rest = ['--output=jsonpath=[0].id', '--force=quorum', '--force=leader', '--read-only']

test.each<[string, string[]]>([
  ['node list', [...target, ...rest]],
  ['node list --cluster d', ['--etcd=a:1,b:2', '--timeout=500ms', ...rest]],
  ['node list --timeout=1s', ['--etcd=a:1,b:2', '--cluster=c', ...rest]],
  ['node list -o json', [...target, '--force=quorum', '--force=leader', '--read-only']],
  ['node list -yq', [...target, '--force=quorum', '--force=leader', '--read-only']],
  ['db create -- --etcd', [...target, ...rest]],
  ['node list --context prod', rest],
  ['node list --snapshot=f', rest],
])('the flags that are added to the line: %s', (line, added) =>
  expect(withCarried(line.split(' '), carried)).toEqual([...added, ...line.split(' ')]),
)

const {commands} = JSON.parse(readFileSync(new URL('../../dist/manifest.json', import.meta.url), 'utf8')) as {
  readonly commands: Readonly<Record<string, {readonly flags: object}>>
}
const names = Object.keys(globalFlags)

test('every command gets every flag of the session, whatever its name and its arguments are', () => {
  const all = new Map(names.map((name) => [name, [`--${name}`]]))
  for (const [id, {flags}] of Object.entries(commands)) {
    const redefined = Object.keys(flags).filter(isOfTarget)
    expect(redefined, id).toEqual(id in redefinedFlags ? [redefinedFlags[id]] : [])
    const line = [...id.split(':'), ...names]
    const added = names.filter((name) => !redefined.includes(name)).map((name) => `--${name}`)
    expect(withCarried(line, all, id), id).toEqual([...added, ...line])
  }
})

test('a flag that means something else to its command selects no cluster', () => {
  expect(withCarried(['node', 'start', '--master', 'm1'], carried, 'node:start')).toEqual(
    expect.arrayContaining(target),
  )
})
