/**
 * Runs the programs of docs/clients.md for Node.js and Python as they stand, apart from the port of the router. A program is
 * skipped where Python lacks its packages. PYTHON names another interpreter than `python3`.
 */
import {execFile, spawnSync} from 'node:child_process'
import {readFileSync} from 'node:fs'
import {writeFile} from 'node:fs/promises'
import {join, resolve} from 'node:path'
import {promisify} from 'node:util'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {TestCluster} from '../harness/cluster.js'

const python = process.env.PYTHON ?? 'python3'
const page = readFileSync('docs/clients.md', 'utf8')

/** The first program in the language under the heading. */
function programUnder(heading: string, language: string): string {
  const [, section = ''] = page.split(new RegExp(`^#+ ${heading}$`, 'm'))
  const [, program] = new RegExp(`^\`\`\`${language}\\n([\\s\\S]*?)^\`\`\`$`, 'm').exec(section) ?? []
  if (program === undefined) throw new Error(`docs/clients.md has no program in ${language} under ${heading}`)
  return program
}

const has = (modules: string) => spawnSync(python, ['-c', `import ${modules}`], {cwd: '/tmp'}).status === 0

describe('the programs of docs/clients.md', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await TestCluster.start({embedded: true})
  })
  afterAll(() => cluster?.stop())

  it.for([
    {heading: 'Node.js', language: 'js', modules: '', prints: /a lamp/},
    {heading: 'Python', language: 'python', modules: 'json', prints: /a lamp/},
    {heading: 'Vearch’s Python SDK', language: 'python', modules: 'vearch.core.vearch', prints: /a lamp[\s\S]*a chair/},
    {
      heading: 'LangChain',
      language: 'python',
      modules: 'langchain_core, requests',
      prints: /page_content='a chair'/,
    },
    {
      heading: 'LlamaIndex',
      language: 'python',
      modules: 'llama_index.core, requests',
      prints: /^\['a lamp'\]/,
    },
  ])('$heading', async ({heading, language, modules, prints}, {skip}) => {
    if (modules !== '' && !has(modules)) skip(`${python} has no ${modules}`)
    const program = programUnder(heading.replace('’', "'"), language)
    const file = join(cluster.directory, `program.${language === 'js' ? 'mjs' : 'py'}`)
    await writeFile(file, program.replaceAll('http://localhost:9001', cluster.routers[0]?.url ?? ''))
    const {stdout} = await promisify(execFile)(language === 'js' ? process.execPath : python, [file], {
      cwd: cluster.directory,
      env: {...process.env, PYTHONPATH: resolve('examples/python'), PYTHONDONTWRITEBYTECODE: '1'},
    })
    expect(stdout).toMatch(prints)
  })
})
