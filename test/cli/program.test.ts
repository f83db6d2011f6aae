/** The program as a whole: which modules it loads, its exit codes, and what it writes to stdout and stderr. */
import {mkdtemp, readdir, readFile, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, test} from 'vitest'
import {referencePage} from '../../bin/manual/command-reference.js'
import {withVearchCommands} from '../../bin/manual/vearch-reference.js'
import type {Manifest} from '../../src/cli/manifest.js'
import {runCli, runJson} from '../harness/run-cli.js'

let directory: string
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'cli-test-'))
})
afterAll(() => rm(directory, {recursive: true, force: true}))

/** Returns all packages that a run has loaded with `import` or `require`. */
async function packagesOf(args: readonly string[]): Promise<{packages: Set<string>; modules: number}> {
  const loaded = join(directory, `loaded-${args.join('-').replaceAll(/\W/g, '_')}`)
  const hooks = join(directory, 'hooks.mjs')
  const probe = join(directory, 'probe.mjs')
  await writeFile(
    hooks,
    `import {appendFileSync} from 'node:fs'
export async function load(url, context, next) { appendFileSync(process.env.LOADED, url + '\\n'); return next(url, context) }`,
  )
  await writeFile(
    probe,
    `import {appendFileSync} from 'node:fs'
import module, {register} from 'node:module'
register(${JSON.stringify(`file://${hooks}`)})
process.on('exit', () => appendFileSync(process.env.LOADED, Object.keys(module._cache).join('\\n') + '\\n'))`,
  )
  await runCli(args, {nodeArgs: ['--import', probe], environment: {LOADED: loaded, VEARCH_ETCD: '127.0.0.1:1'}})
  const modules = new Set((await readFile(loaded, 'utf8')).split('\n').map((line) => line.replace('file://', '')))
  const names = [...modules].flatMap((path) => /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? [])
  return {packages: new Set(names), modules: modules.size}
}

describe('only needed modules are loaded:', () => {
  const heavy = [
    'etcd3',
    '@grpc/grpc-js',
    'inquirer',
    'undici',
    'cli-table3',
    'lmdb',
    '@zvec/zvec',
    'find-my-way',
    'pino',
    '@iarna/toml',
  ]

  test('--version loads no packages', async () => {
    const {packages, modules} = await packagesOf(['--version'])
    expect([...packages]).toEqual([])
    expect(modules).toBeLessThan(6)
  })

  test('__complete, which runs at every Tab, loads no packages and no commands', async () => {
    const {packages, modules} = await packagesOf(['__complete', 'partitions', 'li'])
    expect([...packages]).toEqual([])
    expect(modules).toBeLessThan(22)
  })

  test.each([['--help'], ['node --help'], ['partitions list --help'], ['partitions list --help --lang zh'], ['']])(
    '%j shows help and loads no commands',
    async (line) => {
      const {packages, modules} = await packagesOf(line.split(' ').filter((word) => word !== ''))
      expect([...packages]).toEqual([])
      expect(modules).toBeLessThan(50)
    },
  )

  test('an unknown command loads no commands', async () => {
    const {packages, modules} = await packagesOf(['partitons'])
    expect([...packages]).toEqual(['fastest-levenshtein'])
    expect(modules).toBeLessThan(45)
  })

  test.each([
    [['config', 'show', '-q'], ['@iarna/toml']],
    [
      ['config', 'show'],
      ['@iarna/toml', 'cli-table3'],
    ],
    [['partitions', 'list', '--cluster', 'c', '--timeout', '300ms'], []],
    [['node', 'list', '--cluster', 'c', '--timeout', '300ms'], []],
    [['locks', 'list', '--cluster', 'c', '--timeout', '300ms'], []],
    [['health', '--cluster', 'c', '--timeout', '300ms'], []],
    [['ids', 'next', '--cluster', 'c', '--timeout', '300ms'], []],
    // The client that can write is loaded when there is something to write.
    [['ids', 'next', 'node', '--allocate', '--cluster', 'c', '--timeout', '300ms'], []],
  ])('%j loads only the packages %j', async (args, needed) => {
    const {packages, modules} = await packagesOf(args)
    expect(heavy.filter((name) => packages.has(name)).toSorted()).toEqual(needed)
    expect(packages.has('@oclif/core')).toBe(false)
    expect(modules).toBeLessThan(50)
  })
})

describe('the program', () => {
  test.each([
    [['--lang', 'en', 'nodes', 'start', '--nonsense']],
    [['--lang', 'en', 'repl', '-e', 'node start --nonsense']],
  ])('finds the commands that its bundle lacks in %j', async (args) => {
    // With an input, it runs as a process, and so through the executable that chooses the bundle.
    const {code, stderr} = await runCli(args, {input: ''})
    expect(stderr).toContain('nonexistent flag: --nonsense')
    expect(code).toBe(2)
  })

  test.each<[string, number, RegExp]>([
    ['frobnicate', 2, /^error: unknown command: frobnicate\nhint: for help, run vearchctl --help\n$/],
    ['node cordon', 2, /^error: missing 1 required arg: id\nhint: for help, run vearchctl node cordon --help\n$/],
    ['partitions lst', 2, /^error: unknown command: partitions lst\nhint: did you mean vearchctl partitions list\?\n$/],
    ['partitions list --nod 3', 2, /^error: nonexistent flag: --nod\nhint: did you mean --node\?\n$/],
    ['partitions move 1 --form 2', 2, /^error: nonexistent flag: --form\nhint: did you mean --from\?\n$/],
    ['wait node 5 --state upp', 2, /^error: nodes never have the state upp\nhint: the states are up, /],
    ['partitions list --node x', 2, /^error: --node: expected an integer but received: x\n/],
    ['partitions list three', 2, /^error: unexpected argument: three\n/],
    ['partitions show x', 2, /^error: ID: expected an integer but received: x\n/],
    ['partitions show', 2, /^error: missing 1 required arg/],
    ['partitions list --timeout soon', 2, /--timeout soon is not a duration/],
    ['meta show everything', 2, /expected everything to be one of/],
    ['ids next --allocate', 2, /--allocate needs the name of a sequence/],
    ['ids next node -n 3', 2, /--allocate/],
    ['node start everything', 2, /expected everything to be one of/],
    ['node start ps -c file.toml', 2, /^error: nonexistent flag: -c\n/],
    ['node start everything --conf', 2, /^error: /],
    ['config lint /no/such/file', 3, /^error: file \/no\/such\/file does not exist\n$/],
    ['config lint /', 3, /^error: cannot read \/: EISDIR/],
  ])('refuses %s with exit code %i, as text and as JSON', async (line, exit, words) => {
    const args = line.split(' ')
    const environment = {VEARCH_ETCD: '127.0.0.1:1'}
    const [text, json] = await Promise.all([runCli(args, {environment}), runJson(args, {environment})])
    expect(text.stderr).toMatch(words)
    expect(text.stderr).not.toMatch(/^\s+at /m)
    expect([text.code, json.code, json.body.error?.exit]).toEqual([exit, exit, exit])
    expect([text.stdout, json.body.ok, json.body.apiVersion]).toEqual(['', false, 'vearchctl/v1'])
  })

  test.each<[string[], NodeJS.ProcessEnv, boolean]>([
    [['--json'], {}, true],
    [['-o', 'json'], {}, true],
    [['-ojson'], {}, true],
    [['--output=json'], {}, true],
    [['-o', 'yaml', '--json'], {}, true],
    [[], {VEARCHCTL_OUTPUT: 'json'}, true],
    [['-o', 'table'], {VEARCHCTL_OUTPUT: 'json'}, false],
    [['-o', 'csv'], {}, false],
  ])(
    'writes errors with flags %j and environment %j as a JSON envelope: %s',
    async (format, environment, isEnvelope) => {
      const {stdout, stderr} = await runCli(['config', 'lint', '/no/such/file', ...format], {environment})
      expect([stdout.startsWith('{'), stderr === '']).toEqual([isEnvelope, isEnvelope])
    },
  )

  test('reports all errors of a configuration file', async () => {
    const path = join(directory, 'bad.toml')
    await writeFile(
      path,
      '[global]\nname = "c"\ndata = []\nsignkey = "k"\n[[masters]]\naddress = "a"\napi_port = -1\n[ps]\nrpc_prot = 1\n',
    )
    const shown = await runCli(['config', 'show', '--conf', path])
    expect(shown.code).toBe(25)
    expect(shown.stderr).toContain(`${path} has 2 errors:\n  line 3: global.data: must be`)
    expect(shown.stderr).toContain('\n  line 7: masters[0].api_port: must be a port')
    const linted = await runJson(['config', 'validate', path])
    expect([linted.code, linted.body.ok]).toEqual([11, true])
    expect(linted.body.data?.map(({severity, line, key}) => `${severity} ${line} ${key}`)).toEqual([
      'error 3 global.data',
      'error 7 masters[0].api_port',
      'warning 9 ps.rpc_prot',
    ])
  })

  test('exits without an error if the reader of its output has closed the pipe', async () => {
    const {code, stderr} = await runCli(['config', 'show'], {onStart: (child) => child.stdout?.destroy()})
    expect([code, stderr.replace(/^source: .*\n/, '')]).toEqual([0, ''])
  })

  test('exits with code 7 if it would have to ask without a terminal', async () => {
    const path = join(directory, 'good.toml')
    await writeFile(
      path,
      `[global]\nname = "c"\ndata = ["${directory}/new"]\nsignkey = "k"\n[[masters]]\naddress = "127.0.0.1"\n`,
    )
    const {code, stderr} = await runCli(['db', 'delete', 'x', '--conf', path])
    expect(code).toBe(7)
    expect(stderr).toContain('hint: to skip the confirmation, add --yes')
  })
})

test.each([
  [['context', 'edit', '--dry-run'], 'context edit has no dry run'],
  [['meta', 'diff', '@1', '--format', 'patch', '--filter', 'true'], 'takes no --filter'],
  [['context', 'create', 'old', '--snapshot', 'etcd.db'], 'a context cannot store --snapshot'],
  [['context', 'create', 'old', '--etcd', '127.0.0.1:1', '--at', '88'], 'a context cannot store --at'],
])('%j is refused, because the flag would be ignored', async (words, message) => {
  const {code, stderr} = await runCli(words)
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)])
})

describe('config show', () => {
  test('hides the password in the address of the collector, and suggests a key for an unknown one', async () => {
    const path = join(directory, 'tracer.toml')
    const text = '[global]\nname = "c"\ndata = ["/d"]\nsignkey = "k"\n[[masters]]\naddress = "10.0.0.1"\n'
    await writeFile(path, `${text}[tracer]\nhost = "http://u:hunter2@c:4318"\n`)
    const show = (part: string) => runJson(['config', 'show', part, '--conf', path])
    const values = async (part: string) => (await show(part)).body.data?.map(({value}) => value)
    expect(await values('tracer.host')).toEqual(['http://***@c:4318'])
    expect(await values('tracer.headers')).toEqual([[]])
    expect(await values('masters.address')).toEqual(['10.0.0.1'])
    const unknown = await runCli(['config', 'show', 'signkey', '--conf', path])
    expect([unknown.code, unknown.stderr]).toEqual([3, expect.stringContaining('did you mean global.signkey?')])
  })

  test('gives the origin of every value, and hides secrets', async () => {
    const path = join(directory, 'origin.toml')
    await writeFile(
      path,
      '[global]\nname = "c"\ndata = ["/d"]\nsignkey = "hunter2"\n[[masters]]\naddress = "10.0.0.1"\n[ps]\nheartbeat-interval = 200\n',
    )
    const {body} = await runJson(['config', 'show', '--conf', path])
    const row = (name: string) => body.data?.find(({key}) => key === name)
    // Vearch ignores a key with a dash
    expect(row('ps.heartbeat_interval')).toMatchObject({
      value: 500,
      origin: 'default',
      why: 'heartbeat-interval in line 8 is ignored, as in Vearch',
    })
    expect(row('masters[0].address')).toMatchObject({value: '10.0.0.1', origin: 'file', line: 6})
    expect(row('ps.rpc_timeout')).toMatchObject({value: 10, origin: 'default', why: expect.stringContaining('seconds')})
    expect(row('masters[0].name')).toMatchObject({value: 'm1', origin: 'derived'})
    expect(row('global.signkey')).toMatchObject({value: '***'})
    expect(JSON.stringify(body)).not.toContain('hunter2')
    const embedded = await runJson(['config', 'show', 'router.port'])
    expect(embedded.body.data).toEqual([{key: 'router.port', value: 9001, origin: 'embedded', line: null, why: null}])
  })
})

describe('help', () => {
  test('has a summary and an example for every command', async () => {
    const manifest = JSON.parse(await readFile(new URL('../../dist/manifest.json', import.meta.url), 'utf8')) as {
      commands: Record<string, {summary?: string; examples?: string[]; hidden?: boolean}>
    }
    const files = await readdir(new URL('../../commands', import.meta.url), {recursive: true})
    const ids = files
      .filter((path) => path.endsWith('.ts'))
      .map((path) =>
        path
          .slice(0, -3)
          .replaceAll('/', ':')
          .replace(/:index$/, ''),
      )
    expect(Object.keys(manifest.commands).toSorted()).toEqual(ids.toSorted())
    for (const [id, {summary, examples}] of Object.entries(manifest.commands)) {
      expect(summary, id).toMatch(/\.$/)
      expect(examples?.[0], id).toContain(`vearchctl ${id.replaceAll(':', ' ')}`)
    }
  })

  test('is the same as in the command reference (npm run docs)', async () => {
    const read = (path: string) => readFile(new URL(`../../${path}`, import.meta.url), 'utf8')
    const manifest = JSON.parse(await read('dist/manifest.json')) as Manifest
    expect(await read('docs/commands.md')).toBe(referencePage(manifest))
    expect(await read('docs/vearch.md')).toBe(withVearchCommands(await read('docs/vearch.md'), manifest))
  })

  test.each([['help exit-codes'], ['help partitions list'], ['partition list --help'], ['help']])(
    'is shown by %s',
    async (line) => {
      const {code, stdout} = await runCli(line.split(' '))
      expect(code).toBe(0)
      expect(stdout).toMatch(/majority would be lost|only partitions with a replica on this node|START WITH/)
    },
  )

  test('lists every command or topic under a task, and no earlier name of a command', async () => {
    const {stdout} = await runCli(['--help'])
    const namesBelow = (header: string) =>
      [...(stdout.split(`${header}\n`)[1]?.split('\n\n')[0] ?? '').matchAll(/^ {2}(\S+(?: \S+)?) {2}/gm)].map(
        ([, name]) => name,
      )
    expect(namesBelow('START WITH')).toEqual(['node start', 'documents import', 'documents search', 'health', 'doctor'])
    expect(namesBelow('THIS TOOL').toSorted()).toEqual(['cheat', 'completion', 'context', 'help', 'repl', 'run'])
    expect(stdout).not.toMatch(/^ {2}status /m)
  })

  test('of a command has its examples first, and one line for the flags of every command', async () => {
    const {stdout} = await runCli(['node', 'recover', '--help'])
    expect(stdout).toMatch(/\$ vearchctl node replace OLD \[NEW\]\n\nEXAMPLES\n.*FLAGS.*vearchctl help flags\n$/s)
    expect(stdout).not.toContain('--etcd')
    expect((await runCli(['help', 'flags'])).stdout).toContain('--etcd')
  })
})

describe('input has to be UTF-8 or UTF-16:', () => {
  const gbk = Buffer.from('# \xd5\xc5\n[global]\nname = "x"\n', 'latin1')

  test.each([['config', 'lint'], ['run']])('a file for the command %s', async (...command) => {
    const file = join(directory, 'gbk.txt')
    await writeFile(file, gbk)
    expect(await runCli([...command, file])).toMatchObject({
      code: 2,
      stdout: '',
      stderr: `error: ${file} is not UTF-8: byte 0xd5 at offset 2, line 1\nhint: save it as UTF-8; if it is GBK: iconv -f GBK -t UTF-8 OLD > NEW\n`,
    })
  })

  test('piped input', async () => {
    const {code, stderr} = await runCli(['repl'], {input: gbk})
    expect([code, stderr]).toEqual([2, 'error: the piped input is not UTF-8\n'])
  })

  test.each<[string, BufferEncoding]>([
    ['a byte order mark is ignored', 'utf8'],
    ['the output of > in Windows PowerShell is understood', 'utf16le'],
  ])('%s', async (_, encoding) => {
    const line = Buffer.from('\ufeffconfig show router.port -o json', encoding)
    const file = join(directory, 'marked.txt')
    await writeFile(file, line)
    for (const {code, stdout} of [await runCli(['run', file]), await runCli(['repl'], {input: line})]) {
      expect([code, stdout]).toEqual([0, expect.stringContaining('9001')])
    }
  })
})
