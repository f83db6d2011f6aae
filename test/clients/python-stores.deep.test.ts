/** Runs the tests of the stores in `examples/python`, and the example that uses a real model. PYTHON names the interpreter. */
import {execFile, spawnSync} from 'node:child_process'
import {resolve} from 'node:path'
import {promisify} from 'node:util'
import {afterAll, beforeAll, expect, test} from 'vitest'
import {type Database, startDatabase} from '../../src/database.js'

const python = process.env.PYTHON ?? 'python3'
const has = (modules: string) => spawnSync(python, ['-c', `import ${modules}`], {cwd: '/tmp'}).status === 0

let database: Database
beforeAll(async () => {
  database = await startDatabase({servers: 3})
})
afterAll(() => database?.stop())

async function run(...args: string[]): Promise<string> {
  const own = {PYTHONPATH: resolve('examples/python'), PYTHONDONTWRITEBYTECODE: '1', VEARCHCTL_URL: database.url}
  const ended = promisify(execFile)(python, args, {env: {...process.env, ...own}})
  return (await ended.catch(({stdout, stderr}) => Promise.reject(new Error(`${stdout}${stderr}`)))).stdout
}

test.for([
  ['langchain', 'langchain_tests, requests'],
  ['llamaindex', 'llama_index.core, pytest, requests'],
] as const)('the store for %s passes its tests', async ([name, modules], {skip}) => {
  if (!has(modules)) skip(`${python} has no ${modules}`)
  const flags = ['-q', '-p', 'no:cacheprovider', '-o', 'asyncio_mode=auto']
  expect(await run('-m', 'pytest', ...flags, `examples/python/tests/test_${name}.py`)).toMatch(
    /^\d\d passed(?!.*skipped)/m,
  )
})

test('the example of two tenants runs', {timeout: 600_000}, async ({skip}) => {
  if (!has('onnxruntime, tokenizers, huggingface_hub')) skip(`${python} cannot run the model`)
  expect(await run('examples/tenants.py', database.url)).toMatch(/agree with a scan\n$/)
})
