/**
 * What the program parses itself, as functions of any bytes. Each throws if the bytes show a fault: an error that is not
 * the documented one, or a result that differs from that of another way to read the same. `main.ts` searches such bytes.
 */
import {strict as assert} from 'node:assert'
import {Buffer} from 'node:buffer'
import {evaluate, parseExpression} from '../../src/cli/flags/expression.js'
import {embeddedToml} from '../../src/config/embedded.js'
import {loadConfig} from '../../src/config/load.js'
import {tomlPlaces} from '../../src/config/toml-lines.js'
import {parseToml, plainToml} from '../../src/config/toml-syntax.js'
import {isObject} from '../../src/entity/json.js'
import {type Frame, FrameParser} from '../../src/env/net/frame.js'
import {CodedError} from '../../src/errors/coded-error.js'
import type {ErrorName} from '../../src/errors/codes.js'
import {JsonCutter} from '../../src/formats/json-elements.js'
import {HttpFault} from '../../src/http/envelope.js'
import {parseJsonBody} from '../../src/http/json-body.js'
import {parseInSteps} from '../../src/http/json-steps.js'
import {parseWithVectors} from '../../src/http/json-vectors.js'
import {BodyPieces} from '../../src/http/list-cutter.js'
import {readContent} from '../../src/meta/offline/content-file.js'
import {correctedRecordAt, encodeBatch, walRecordAt} from '../../src/raftstore/wal/record.js'
import {decodeStored, encodeStored} from '../../src/rpc/document-codec.js'
import {decodeRequest, encodeRequest} from '../../src/rpc/message.js'
import {withNumbers} from '../harness/float-lists.js'
import {boltFileOf, leafPage} from './bolt-pages.js'

export interface FuzzTarget {
  /** Valid input, from which the search begins. */
  readonly seeds: readonly (string | Uint8Array)[]
  readonly fuzz: (input: Buffer) => void | Promise<void>
}

/** The result, or undefined if it was refused with an error that is documented. */
function accepted<T>(read: () => T, isDocumented: (thrown: unknown) => boolean): T | undefined {
  try {
    return read()
  } catch (thrown) {
    if (isDocumented(thrown)) return
    throw thrown
  }
}

const coded =
  (...names: ErrorName[]) =>
  (thrown: unknown) =>
    thrown instanceof CodedError && names.includes(thrown.errorName)

const stored = {
  id: 'a',
  docid: 7,
  fields: {title: 'x', price: 1.5, tags: ['a', 'b']},
  vectors: {v: Float32Array.of(1, 2)},
}

const bytes = (text: string) => Buffer.from(text, 'latin1')

/** An etcd database with one key, and the revision of a compaction. */
const snapshotPages = leafPage([
  {
    key: bytes('key'),
    value: leafPage([
      {key: bytes(`${'\0'.repeat(7)}\x05_${'\0'.repeat(8)}`), value: bytes('\n\x04/c/a\x10\x05\x18\x05 \x01*\x01x')},
    ]),
    isBucket: true,
  },
  {
    key: bytes('meta'),
    value: leafPage([{key: bytes('finishedCompactRev'), value: bytes(`${'\0'.repeat(7)}\x02_${'\0'.repeat(8)}`)}]),
    isBucket: true,
  },
])

export const fuzzTargets: Readonly<Record<string, FuzzTarget>> = {
  /** A large body that is read in pieces has the same content as one that is read as a whole. */
  body: {
    seeds: [
      '{"db_name":"d","documents":[{"_id":"a","v":[1,-2.5e3]},{"_id":"b\\"]"},[],{}],"x":[1]}',
      '{"Documents":[1],"documents":[{"a":{"documents":[2]}}]}',
      '{"\\u0064ocuments":[1]}',
    ],
    async fuzz(input) {
      const whole = accepted(
        () => parseJsonBody(input),
        () => true,
      )
      const cut = await inPieces(input).catch((thrown: unknown) => {
        if (thrown instanceof HttpFault) return null
        throw thrown
      })
      if (cut === null) return
      assert(whole !== undefined, 'only what is valid as a whole is read in pieces')
      if (!isObject(whole)) return assert.deepEqual(cut, {rest: whole, elements: []})
      const [listed, ...others] = Object.keys(whole).filter((key) => key.toLowerCase() === 'documents')
      // An object does not keep the order of a key that came twice, once in other letters.
      if (others.length > 0) return
      const list = listed === undefined ? [] : whole[listed]
      assert.deepEqual(cut.elements, Array.isArray(list) ? list.map(withNumbers) : [])
    },
  },
  /** A body whose vectors are read as floats has the value that it has otherwise, and is refused if that is. */
  vectors: {
    seeds: [
      '{"documents":[{"_id":"a\\"[","v":[0,-1.5,2e-3,0.012345678901234567, 4E+2,5,6,7],"w":[1,2,3,4,5,6,7,8]}],"x":[1]}',
      '{"documents":[{"v":[1,2,3,4,5,6,7,8],"t":["a"]},{"v":[16777217,1.00000005960464477539,3,4,5,6,7,-0]}]}',
    ],
    fuzz(input) {
      const read = (parse: () => unknown) =>
        accepted(
          () => withNumbers(parse()),
          (thrown) => thrown instanceof SyntaxError,
        )
      const whole = read(() => parseJsonBody(input))
      // With long integers, a key must not come twice, unless they are in vectors.
      if (whole === undefined && /\d{16}/.test(input.toString('latin1'))) return
      assert.deepEqual(
        read(() => parseWithVectors(input, {list: 'documents'})),
        whole,
      )
    },
  },
  /** A body that is parsed in steps has the value of the whole, and is refused if that is. */
  steps: {
    seeds: [
      '{"a":[1,-2.5e3,"x,]",[3,4,5,6],{}],"__proto__":{"b":[[7,8,9,10]] ,"1":null},"a":[0,1,2,3]}',
      ' [[1,2,3,4],[5,6,7,8]] ',
    ],
    async fuzz(input) {
      // With long integers or surrogates, it depends on the pieces whether a key may come twice.
      if (/\d{16}|\\u[dD]/.test(input.toString('latin1'))) return
      const whole = accepted(
        () => parseJsonBody(input),
        () => true,
      )
      for (const pieceBytes of [1, 5]) {
        const value = await parseInSteps(input, async () => {}, pieceBytes).catch((thrown: unknown) => {
          if (!(thrown instanceof SyntaxError)) throw thrown
        })
        assert.deepEqual(value, whole)
      }
    },
  },
  /** JSON objects in a file are found whatever the pieces in which the file is read. */
  elements: {
    seeds: ['[{"a":"}"},{"b":[{}]}]', '{"a":1}\n{"b":"\\""}'],
    fuzz(input) {
      const text = input.toString('latin1')
      const cut = (...pieces: string[]) =>
        accepted(() => {
          const cutter = new JsonCutter('a.json')
          const found = pieces.flatMap((piece) => cutter.push(piece))
          cutter.end()
          return found
        }, coded('USAGE'))
      const middle = text.length >> 1
      assert.deepEqual(cut(text.slice(0, middle), text.slice(middle)), cut(text))
    },
  },
  expression: {
    seeds: ['state != "ok" && 3 in replicas or not (a.b[0]["c d"] =~ \'x.*\')', '[1, -2.5] contains length'],
    fuzz(input) {
      const isUsage = coded('USAGE')
      const expression = accepted(() => parseExpression(input.toString()), isUsage)
      if (expression === undefined) return
      const row = {state: 'ok', replicas: [1, 2, 3], a: {b: [{'c d': 'xy'}]}}
      accepted(() => evaluate(expression, (name) => row[name as keyof typeof row]), isUsage)
    },
  },
  /** Every value of a configuration file has a place in its text. */
  toml: {
    seeds: [
      'a = 1 # x\n[t."k.1"]\nb = ["x", \'\'\'y\'\'\', {c = 1}]\n[[m]]\nd.e = """\n"""\n[[m]]\nf = 2020-01-01\n',
      embeddedToml('/d'),
    ],
    fuzz(input) {
      const text = plainToml(input.toString())
      loadConfig(text, 'f')
      const {content} = parseToml(text)
      if (content === null) return
      const {values, headers} = tomlPlaces(text)
      for (const {start, end} of [...values.values(), ...headers.values()]) assert(start <= end && end <= text.length)
      for (const key of Object.keys(content)) {
        const path = key.toLowerCase()
        const isPlaced = [...values.keys(), ...headers.keys()].some((place) => place.startsWith(path))
        assert(isPlaced || /["'\\]/.test(text), `${key} has a place`)
      }
    },
  },
  /** Messages between nodes are the same whatever the packets in which they arrive. */
  frames: {
    seeds: [Buffer.from('0700000001000000036869060000000200000001ff', 'hex')],
    fuzz(input) {
      const framesOf = (...chunks: Buffer[]) => {
        const frames: Frame[] = []
        const parser = new FrameParser(1_000)
        const end = accepted(() => {
          for (const chunk of chunks) parser.push(chunk, (frame) => frames.push(frame))
          return 'read'
        }, coded('RPC_PARAM_ERROR'))
        return {end, frames: frames.map(({payload, ...head}) => ({...head, payload: payload.toString('hex')}))}
      }
      const middle = input.length >> 1
      assert.deepEqual(framesOf(input.subarray(0, middle), input.subarray(middle)), framesOf(input))
    },
  },
  request: {
    seeds: [encodeRequest({method: 'search', timeoutMs: 100, body: {partitionId: 1, queries: [new Uint8Array(4)]}})],
    fuzz: (input) => void accepted(() => decodeRequest(input), coded('RPC_PARAM_ERROR')),
  },
  documents: {
    seeds: [encodeStored([stored, {...stored, id: 'b', fields: {n: null, flag: 5n}}])],
    fuzz(input) {
      const documents = accepted(() => decodeStored(input), coded('RPC_PARAM_ERROR'))
      if (documents !== undefined) assert.deepEqual(decodeStored(encodeStored(documents)), documents)
    },
  },
  /** Whatever is taken for a record of the log lies within the bytes. */
  log: {
    seeds: [encodeBatch([{kind: 2, group: 1, index: 5, term: 2, payload: Buffer.from('entry')}], 1, 9)],
    fuzz(input) {
      for (let at = 0; at < input.length; at++) {
        const found = walRecordAt(input, at, 9) ?? (at === 0 ? correctedRecordAt(input, at, 9) : null)
        if (found === null) continue
        assert(found.end <= input.length && found.end > at)
      }
    },
  },
  /** The pages of an etcd database, behind a valid meta page. */
  snapshot: {
    seeds: [snapshotPages],
    fuzz(input) {
      accepted(() => readContent(boltFileOf(input), {path: 'f', revision: null}), coded('DATA_CORRUPT'))
    },
  },
}

async function inPieces(input: Buffer) {
  const pieces = await BodyPieces.of(input, 'documents', async () => {}, 8)
  const elements: unknown[] = []
  for await (const piece of pieces) elements.push(...piece.map(withNumbers))
  return {rest: pieces.rest, elements}
}
