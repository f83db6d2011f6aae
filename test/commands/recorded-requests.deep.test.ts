/** Sends the 103 requests that were recorded with a real Vearch's answers. Skipped without the recordings, which are not part of the project. */
import {existsSync} from 'node:fs'
import {mkdtemp, readFile, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {basic} from '../harness/cluster.js'
import {WholeCluster} from '../harness/whole-cluster.js'

const recording = fileURLToPath(new URL('../../../shared/vearch-recorded/rest-requests.jsonl', import.meta.url))

interface Reply {
  readonly status: number
  readonly answer: {readonly code?: number; readonly msg?: string; readonly data?: {readonly documents?: unknown[][]}}
}

const replies = new Map<string, {readonly vearch: Reply; readonly ours: Reply}>()
let directory: string
let cluster: WholeCluster

describe.skipIf(!existsSync(recording))('the recorded requests', () => {
  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'recorded-requests-'))
    cluster = await WholeCluster.start({directory, servers: 3})
    for (const line of (await readFile(recording, 'utf8')).trimEnd().split('\n')) {
      const {name, method, path, body, ...vearch} = JSON.parse(line)
      // The text keeps long integers, and numbers such as 70.0.
      const text = typeof body === 'string' ? body : /"body":(.*),"status":\d+,"answer"/.exec(line)?.[1]
      const headers = {authorization: basic('root', 'secret')}
      const response = await fetch(`${cluster.url}${path}`, {
        method,
        headers,
        body: body === null ? null : (text ?? null),
      })
      const answer = (await response.json().catch(() => ({}))) as Reply['answer']
      replies.set(name, {vearch, ours: {status: response.status, answer}})
    }
  })
  afterAll(async () => {
    await cluster?.process.end('SIGKILL')
    await rm(directory, {recursive: true, force: true})
  })

  test('have the same statuses and codes, except those in docs/vearch.md', () => {
    const outcome = ({status, answer}: Reply) => `${status} ${answer?.code}`
    const others = [...replies].filter(([, {vearch, ours}]) => outcome(vearch) !== outcome(ours)).map(([name]) => name)
    expect(others).toEqual([
      'space bool',
      'upsert float in int',
      'upsert int overflow',
      'upsert ms date',
      'query = string',
      'search neg limit',
    ])
  })

  test('too many replicas have the same message', () => {
    const {vearch, ours} = replies.get('space 9 replicas') ?? {}
    expect(ours?.answer.msg).toBe(vearch?.answer.msg ?? 'recorded')
  })

  test('the settings of a space have the same keys', () => {
    const {vearch, ours} = replies.get('config get') ?? {}
    expect(Object.keys(ours?.answer.data ?? {}).sort()).toEqual(Object.keys(vearch?.answer.data ?? {none: 0}).sort())
  })

  test('a search by the other metric has the same best hit', () => {
    const {vearch, ours} = replies.get('search IP param') ?? {}
    const best = Object(vearch?.answer.data?.documents?.[0]?.[0])
    expect(ours?.answer.data?.documents?.[0]?.[0]).toEqual({...best, _score: expect.closeTo(best._score, 3)})
  })
})
