import {Buffer} from 'node:buffer'
import {execFileSync} from 'node:child_process'
import * as fc from 'fast-check'
import {describe, expect, onTestFinished, test, vi} from 'vitest'
import {base64OfFloats} from '../../src/entity/base64-vector.js'
import {FloatList} from '../../src/entity/float-list.js'
import {systemRandom} from '../../src/env/random.js'
import {parseJsonBody} from '../../src/http/json-body.js'
import {endOfString} from '../../src/http/json-depth.js'
import {readFloats} from '../../src/http/json-floats.js'
import {parseWithVectors} from '../../src/http/json-vectors.js'
import {DocumentParser} from '../../src/router/document-parser.js'
import {withNumbers} from '../harness/float-lists.js'
import {property} from '../harness/property.js'
import {makeSpace} from '../router/spaces.js'

const inDocuments = {list: 'documents'}
const eight = '[1,2,3,4,5,6,7,8.5]'
const base64 = (last: number) =>
  `"${base64OfFloats(Float32Array.from({length: 64}, (_, at) => (at < 63 ? at : last)))}"`

function floatsOf(list: string): number[] | null {
  const read = readFloats(Buffer.from(list, 'latin1'), 0)
  return read?.end === list.length ? [...read.floats] : null
}

function expectAsJson(numbers: readonly string[]): void {
  const wanted = numbers.map((text) => Math.fround(JSON.parse(text)))
  expect(floatsOf(`[${numbers}]`)).toEqual(wanted.every(Number.isFinite) ? wanted : null)
  // One number that the kernel declines would hide its answers for the others.
  for (const [at, text] of numbers.entries())
    expect(floatsOf(`[${text}]`), text).toEqual(Number.isFinite(wanted[at]) ? [wanted[at]] : null)
}

function outcome(read: () => unknown): unknown {
  try {
    return read()
  } catch (thrown) {
    return String(thrown)
  }
}

describe('a number is the float that JSON.parse and Math.fround give', () => {
  const written = fc.stringMatching(/^-?(0|[1-9]\d{0,20})(\.\d{1,45})?([eE][+-]?\d{1,2})?$/)
  property('however it is written', [fc.array(written, {minLength: 1})], expectAsJson)

  property('also where two floats are equally near', [fc.integer({min: 0, max: 0x7f7ffffe})], (bits) => {
    const [lower = 0, upper = 0] = new Float32Array(Uint32Array.of(bits, bits + 1).buffer)
    const middle = (lower + upper) / 2
    for (const value of [middle, middle * (1 - 2 ** -52), middle * (1 + 2 ** -52)]) {
      expectAsJson([String(value), ...[9, 14, 15, 16, 17, 25, 39, 60].map((digits) => value.toPrecision(digits))])
    }
  })

  test.each(['-0', '-0.0', '0e999', '1e-999', '1e-45', '3.4028235e38', '3.4028236e38', '1e999', '9'.repeat(400)])(
    'at the edge: %s',
    (text) => expectAsJson([text]),
  )
})

test.each(['01', '1.', '.5', '+1', '-', '1e', '1e+', '1,', '1 2', '1,"2"', '1,[2]', 'NaN', '0x1', '1,\v2', '1}'])(
  'a list is not read as floats if it has %j',
  (text) => expect(floatsOf(`[0,${text}]`)).toBeNull(),
)

test.each(['1.234/', '1.23:4', '1.2\xf945', '1.\xff234', '1.12345678.9', '1\0', '1E\0', ''])(
  '%j is no number',
  (text) => expect(floatsOf(`[${text},1,2]`)).toBeNull(),
)

property(
  'a text is read as a list only if JSON.parse reads it so',
  [fc.array(fc.constantFrom(...'0012-+..eE, ', '0123456789012345'), {maxLength: 7})],
  (parts) => {
    const list = `[1,${parts.join('')}]`
    const wanted = outcome(() => JSON.parse(list).map(Math.fround))
    expect(floatsOf(list)).toEqual(Array.isArray(wanted) && wanted.every(Number.isFinite) ? wanted : null)
  },
)

test('a list may have spaces', () => expect(floatsOf('[ 1 ,\r\n\t2 ]')).toEqual([1, 2]))

test('the usual forms of numbers need no JSON.parse', () => {
  const parse = vi.spyOn(JSON, 'parse')
  onTestFinished(() => parse.mockRestore())
  expect(floatsOf('[0, -0.25, 118.0, 0.012345678918063641, 1.5e-05, 2.0E+3]')).toHaveLength(6)
  expect(parse).not.toHaveBeenCalled()
})

test.runIf(process.platform === 'linux')('a list is also read under a limit on virtual memory', () => {
  const module = new URL('../../dist/src/http/json-floats.js', import.meta.url)
  const program = `import('${module}').then((m) => console.log(m.readFloats(Buffer.from('[1,-2.5]'), 0).floats.join()))`
  const limited = ['-c', 'ulimit -v 8000000 && exec "$@"', 'sh', process.execPath, '-e', program]
  expect(execFileSync('sh', limited, {encoding: 'utf8'})).toBe('1,-2.5\n')
})

test.each([10_240, 10_241, 10_242, 50_000])('a list of %i numbers is read whole, or not at all', (length) => {
  const digits = Array.from({length}, (_, at) => at % 10)
  expect(floatsOf(`[${digits}]`)).toEqual(digits)
  expect(floatsOf(`[${digits},16777217]`)).toEqual([...digits, 16_777_216])
  for (const end of [',', ', ', ',,1', ',null']) expect(floatsOf(`[${digits}${end}]`)).toBeNull()
})

property(
  'the end of a string is found, however long it is',
  [fc.array(fc.constantFrom('"', '\\', 'x'.repeat(31), 'y'), {maxLength: 30, size: 'max'})],
  (parts) => {
    const text = JSON.stringify(parts.join(''))
    expect(endOfString(Buffer.from(`${text},"\\"`), 0)).toBe(text.length - 1)
    expect(endOfString(Buffer.from(text.slice(0, -1)), 0)).toBe(text.length - 1)
  },
)

describe('a body', () => {
  test('has floats for its vectors, and all else as it was written', () => {
    const text = `{"documents":[{"_id":9007199254740993,"t":"北京 ${eight}","v":${eight},"tags":["a"]}],"partitions":${eight}}`
    expect(parseWithVectors(Buffer.from(text), inDocuments)).toEqual({
      documents: [{_id: 9007199254740993n, t: `北京 ${eight}`, v: expect.any(FloatList), tags: ['a']}],
      partitions: JSON.parse(eight),
    })
  })

  test.each([
    `{"documents":[{"v":${eight},"v":[0]}]}`,
    `{"documents":[{"v":${eight},"w":[0]}]}`,
    `{"documents":[{"v":${eight},"v":${eight.replace('1', '9')}}]}`,
    `{"documents":[{"__proto__":${eight}}]}`,
    `{"documents":[[${eight}]]}`,
    `{"documents":[{"v":${eight}},7]}`,
    `{"Documents":[{"v":${eight}}]}`,
    `{"documents":[{"v":${eight}}],"other":[{"v":${eight}}]}`,
    `{"documents":{"a":{"v":${eight}}}}`,
    `{"documents":[{"v":${eight},"w":[1,2,3,4,5,6,7,1e39]}]}`,
    `{"documents":[{"v":${eight}},]}`,
    `{"documents":[{"v":${eight}${eight}}]}`,
    `{"documents":[{"v":${eight},"t":"\\ud800"}]}`,
    `{"documents":[{"v":${eight},"t":"\xb1\xb1"}]}`,
    `{"documents":[{"v":${eight},"t":${'['.repeat(200)}${']'.repeat(200)}}]}`,
    `{"documents":[{"v":${eight.slice(0, -1)}`,
    `{"documents":[{"v":${base64(1)},"w":${eight},"t":${base64(Number.NaN)}}]}`,
    `{"documents":[{"v":${base64(1)},"v":${base64(2)}}]}`,
    `{"documents":[{${base64(1)}:1}]}`,
    `{"documents":[[${base64(1)}]]}`,
    `{"documents":[{"v":${base64(1).replace('A', '\n')}}]}`,
    `{"documents":[{"v":${base64(1).replace('A', '\\u0041')}}]}`,
    `{"documents":[{"v":${base64(1).slice(0, -1)}`,
  ])('has the value or the error that it has without floats: %s', (text) => {
    const bytes = Buffer.from(text, 'latin1')
    expect(outcome(() => withNumbers(parseWithVectors(bytes, inDocuments)))).toEqual(
      outcome(() => parseJsonBody(bytes)),
    )
  })

  test.each([3.4e38, -3.4e38, 1e-45, -0, Infinity, -Infinity, Number.NaN])(
    'has base64 with %d as floats if that is finite',
    (last) => {
      const vector = Number.isFinite(last) ? expect.any(FloatList) : expect.any(String)
      expect(parseWithVectors(Buffer.from(`[{"v":${base64(last)}}]`), {})).toEqual([{v: vector}])
    },
  )

  test('has floats only under the key that is named', () => {
    const parse = (key: string) => parseWithVectors(Buffer.from(`[{"${key}":${eight}}]`), {key: 'feature'})
    expect(parse('feature')).toEqual([{feature: expect.any(FloatList)}])
    expect(parse('value')).toEqual([{value: JSON.parse(eight)}])
  })
})

describe.each([
  ['a list of numbers', 8, '[0.1,2,3,4,5,6,7,9007199254740993]'],
  ['base64', 64, base64(0.1)],
])('a document with %s', (_, dimension, value) => {
  const space = makeSpace({
    v: {type: 'vector', dimension},
    unit: {type: 'vector', dimension, format: 'normalization'},
    longer: {type: 'vector', dimension: dimension + 1},
    n: {type: 'integer'},
    text: {type: 'string'},
    tags: {type: 'string_array'},
  })
  const parser = new DocumentParser(space, systemRandom)

  test.each(['v', 'unit', 'longer', 'n', 'text', 'tags', '_id', 'unknown'])(
    'for %s is taken or refused as without floats',
    (field) => {
      for (const fault of ['', ',"other":1']) {
        const bytes = Buffer.from(`[{"_id":"a","${field}":${value}${fault}}]`)
        const documents = parseWithVectors(bytes, {}) as readonly Record<string, unknown>[]
        expect(documents[0]?.[field]).toBeInstanceOf(FloatList)
        expect(outcome(() => parser.parseBatch(documents))).toEqual(
          outcome(() => parser.parseBatch(parseJsonBody(bytes) as readonly unknown[])),
        )
      }
    },
  )
})
