/**
 * Runs the programs of docs/clients.md and examples/clients for Node.js and Python as they stand, apart from the port of the
 * router. A program is skipped where Python lacks its packages. PYTHON names another interpreter than `python3`.
 */
import {execFile, spawnSync} from 'node:child_process'
import {once} from 'node:events'
import {readFileSync} from 'node:fs'
import {writeFile} from 'node:fs/promises'
import {createServer} from 'node:http'
import type {AddressInfo} from 'node:net'
import {join, resolve} from 'node:path'
import {promisify} from 'node:util'
import {afterAll, beforeAll, describe, expect, it, onTestFinished} from 'vitest'
import {TestCluster} from '../harness/cluster.js'

const python = process.env.PYTHON ?? 'python3'
const page = readFileSync('docs/clients.md', 'utf8')

/** The first program in Python under the heading. */
function programUnder(heading: string): string {
  const [, section = ''] = page.split(new RegExp(`^#+ ${heading}$`, 'm'))
  const [, program] = /^```python\n([\s\S]*?)^```$/m.exec(section) ?? []
  if (program === undefined) throw new Error(`docs/clients.md has no program under ${heading}`)
  return program
}

const has = (modules: string) => spawnSync(python, ['-c', `import ${modules}`], {cwd: '/tmp'}).status === 0

describe('the programs of docs/clients.md', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await TestCluster.start({embedded: true})
  })
  afterAll(() => cluster?.stop())

  async function run(name: string, url: string): Promise<string> {
    const program = name.includes('.') ? readFileSync(`examples/clients/${name}`, 'utf8') : programUnder(name)
    const isNode = name.endsWith('.mjs')
    const file = join(cluster.directory, isNode ? 'program.mjs' : 'program.py')
    await writeFile(file, program.replaceAll('http://localhost:9001', url))
    const {stdout} = await promisify(execFile)(isNode ? process.execPath : python, [file], {
      cwd: cluster.directory,
      env: {...process.env, PYTHONPATH: resolve('examples/python'), PYTHONDONTWRITEBYTECODE: '1'},
    })
    return stdout
  }

  const files = [
    {name: 'plain-http.mjs', modules: '', prints: /a lamp/},
    {name: 'plain_http.py', modules: 'json', prints: /a lamp/},
    {name: 'vearch_sdk.py', modules: 'vearch.core.vearch', prints: /a lamp[\s\S]*a chair/},
  ]

  it.for([
    ...files,
    {name: 'LangChain', modules: 'langchain_core, requests', prints: /page_content='a chair'/},
    {name: 'LlamaIndex', modules: 'llama_index.core, requests', prints: /^\['a lamp'(, 'a lamp')?\]/},
  ])('$name runs twice', async ({name, modules, prints}, {skip}) => {
    if (modules !== '' && !has(modules)) skip(`${python} has no ${modules}`)
    const url = cluster.routers[0]?.url ?? ''
    expect(await run(name, url)).toMatch(prints)
    expect(await run(name, url)).toMatch(prints)
  })

  describe.each([
    {what: 'a request', answer: {code: 3, msg: 'not today'}},
    {what: 'a document', answer: {code: 0, data: {total: 0, document_ids: [{code: 404, msg: 'not today'}]}}},
  ])('if $what is refused', ({answer}) => {
    it.for(files)('$name fails', async ({name, modules}, {skip}) => {
      if (modules !== '' && !has(modules)) skip(`${python} has no ${modules}`)
      const server = createServer((request, response) => {
        const body = request.url === '/document/upsert' ? answer : {code: 0, data: {documents: []}}
        request.resume().on('end', () => response.end(JSON.stringify(body)))
      })
      await once(server.listen(0, '127.0.0.1'), 'listening')
      onTestFinished(() => void server.close())
      await expect(run(name, `http://127.0.0.1:${(server.address() as AddressInfo).port}`)).rejects.toThrow('not today')
    })
  })
})
