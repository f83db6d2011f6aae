/** Sends requests that Schemathesis generates from the description of the routes, and compares the answers with it. */
import {spawn} from 'node:child_process'
import {existsSync} from 'node:fs'
import {delimiter, join} from 'node:path'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {basic, TestCluster} from '../harness/cluster.js'

const path = (process.env.PATH ?? '').split(delimiter).map((directory) => join(directory, 'schemathesis'))
const program = path.find((file) => existsSync(file))

/** Documents, indexes, databases, spaces and aliases: what clients use. */
const paths = '^/(document|index|dbs|alias|cache)'
const checks = 'response_schema_conformance,status_code_conformance,content_type_conformance'
const examplesMax = 15

describe.skipIf(program === undefined)('the routes of a router', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await TestCluster.start({embedded: true, withAuth: true})
    await cluster.createSpace({name: 'space', partition_num: 1, replica_num: 1, dimension: 2})
  })
  afterAll(() => cluster?.stop())

  test('answer generated requests as /openapi.json says', async () => {
    const options = [
      ...['run', `${cluster.routers[0]?.url}/openapi.json`, '--include-path-regex', paths, '--checks', checks],
      ...[
        '--phases',
        'fuzzing',
        '--max-examples',
        `${examplesMax}`,
        '--seed',
        '1',
        '--no-color',
        '--generation-database',
        'none',
      ],
      ...['--header', `Authorization: ${basic('root', 'secret')}`],
    ]
    // It writes its cache into the working directory.
    const {code, output} = await run(program ?? '', options, cluster.directory)
    expect(code, output).toBe(0)
    // The router still serves after all of them.
    expect((await cluster.request('GET', '/dbs/db/spaces/space')).body.code).toBe(0)
  })
})

function run(command: string, args: readonly string[], cwd: string): Promise<{code: number | null; output: string}> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {cwd, stdio: ['ignore', 'pipe', 'pipe']})
    let output = ''
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        output = (output + text).slice(-20_000)
      })
    }
    child.once('error', reject)
    child.once('close', (code) => resolve({code, output}))
  })
}
