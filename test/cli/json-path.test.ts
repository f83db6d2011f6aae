import * as fc from 'fast-check'
import {expect, test} from 'vitest'
import {selectPath} from '../../src/cli/output/json-path.js'
import {anyJson} from '../harness/json-values.js'
import {property} from '../harness/property.js'

const rows = [
  {id: 1, state: 'ok', value: {replicas: [1, 2], name: 'a'}},
  {id: 2, state: 'lost', value: {replicas: [3], name: 'b', 'odd key': true}},
]

test.each<[string, unknown[]]>([
  ['[*].id', [1, 2]],
  ['$[*].id', [1, 2]],
  ['{[*].id}', [1, 2]],
  ['{.[*].id}', [1, 2]],
  ['[0].value.replicas[-1]', [2]],
  ['[-1].id', [2]],
  ['[5].id', []],
  ['[*].value.replicas[*]', [1, 2, 3]],
  ['[?(state != "ok")].id', [2]],
  ["[?(@.state == 'ok')].value.name", ['a']],
  ['[?value.replicas[0] == 3].id', [2]],
  ["[?(@.state == 'o@.k')].id", []],
  ['..name', ['a', 'b']],
  ["[1].value['odd key']", [true]],
  ['[0].value.*', [[1, 2], 'a']],
  ['[0].constructor', []],
  ['$', [rows]],
  ['[-5]', []],
])('selectPath finds the values at %s', (path, found) => {
  expect(selectPath(rows, path)).toEqual(found)
})

test.each(['[*', '[*].', 'a b', '[?(state ==)]'])('selectPath refuses %s', (path) => {
  expect(() => selectPath(rows, path)).toThrow(expect.objectContaining({errorName: 'USAGE'}))
})

/** Yields every value within a value, with its path. */
function* places(value: unknown, path = '$'): Generator<readonly [path: string, value: unknown]> {
  yield [path, value]
  if (Array.isArray(value)) for (const [at, item] of value.entries()) yield* places(item, `${path}[${at}]`)
  else if (typeof value === 'object' && value !== null) {
    for (const [name, field] of Object.entries(value)) yield* places(field, `${path}["${name}"]`)
  }
}

property('selectPath finds exactly one value for the full path of any value', [anyJson], (value) => {
  for (const [path, there] of places(value)) expect(selectPath(value, path)).toEqual([there])
})

property(
  'selectPath finds a name at every depth, in order',
  [anyJson, fc.constantFrom('a', 'id', 'constructor')],
  (value, name) => {
    const found = [...places(value)].filter(
      ([, there]) => typeof there === 'object' && there !== null && !Array.isArray(there),
    )
    const own = found.flatMap(([, there]) =>
      Object.hasOwn(Object(there), name) ? [Reflect.get(Object(there), name)] : [],
    )
    expect(selectPath(value, `..${name}`)).toEqual(own)
  },
)
