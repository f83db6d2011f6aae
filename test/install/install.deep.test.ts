/**
 * Installs the package as users do: from a git URL and from a packed tarball, in empty folders outside the checkout.
 * The package is made from the current working tree, whether or not it is committed. Each installation runs a cluster
 * and searches it.
 *
 * The tests take a minute or two. Most of that time is npm's: for a git URL it installs the build dependencies and
 * compiles the package. Packages come from `locked-registry.ts`, and in the soak layer from the real registry.
 */
import {existsSync} from 'node:fs'
import {mkdir, mkdtemp, readdir, readFile, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {minVersion, satisfies, valid} from 'semver'
import {afterAll, beforeAll, describe, expect, it, type TestContext} from 'vitest'
import {isRepeatable} from '../harness/repeatable.js'
import {WholeCluster} from '../harness/whole-cluster.js'
import {type LockedPackage, type LockedPackages, type LockedRegistry, startLockedRegistry} from './locked-registry.js'
import {commandTimeoutMs, install, RegistryUnreachable, run} from './npm.js'

const root = join(import.meta.dirname, '..', '..')

interface PackageJson {
  readonly version: string
  readonly engines: {readonly node: string}
  readonly dependencies: Readonly<Record<string, string>>
}

const json = async <T>(...path: string[]) => JSON.parse(await readFile(join(root, ...path), 'utf8')) as T
const {version, engines, dependencies} = await json<PackageJson>('package.json')
const {packages} = await json<{packages: LockedPackages}>('package-lock.json')

it('the package and all its dependencies support the oldest Node.js version in `engines`', async () => {
  const oldest = minVersion(engines.node) ?? ''
  const tooNew = Object.entries(packages).filter(([, {engines}]) => !satisfies(oldest, engines?.node ?? '*'))
  expect(tooNew.map(([path, {version, engines}]) => `${path} ${version} wants ${engines?.node}`)).toEqual([])
})

it('every dependency has an exact version', () => {
  expect(Object.entries(dependencies).filter(([, range]) => valid(range) === null)).toEqual([])
})

describe('the installed package', () => {
  let directory: string
  let project: string
  let prefix: string
  let tarball: string
  let locked: LockedRegistry | undefined
  let registry: string
  let unreachable: RegistryUnreachable | null = null

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'install-test-'))
    project = join(directory, 'project')
    prefix = join(directory, 'prefix')
    await mkdir(project)
    await writeFile(join(project, 'package.json'), '{"private": true, "type": "module"}')
    registry = await run('npm', ['config', 'get', 'registry'], directory)
    if (isRepeatable) locked = await startLockedRegistry(packages, registry)
    registry = locked?.url ?? registry
    try {
      await installFromGit()
      await installTarball()
    } catch (thrown) {
      if (!(thrown instanceof RegistryUnreachable)) throw thrown
      unreachable = thrown
      process.stderr.write(
        'npm reaches no registry: tests that install the package are skipped, and fail where CI is set\n',
      )
    }
  }, 3 * commandTimeoutMs)
  afterAll(async () => {
    locked?.close()
    await rm(directory, {recursive: true, force: true})
  })

  /** Installs into a project, together with the packages that are needed to compile a program against it. */
  async function installFromGit(): Promise<void> {
    const repository = join(directory, 'repository')
    const git = (...args: string[]) =>
      run(
        'git',
        [`--git-dir=${repository}`, `--work-tree=${root}`, '-c', 'user.name=t', '-c', 'user.email=t@t', ...args],
        root,
      )
    await git('init', '--quiet')
    await git('add', '--all')
    await git('commit', '--quiet', '--message=the working tree')
    const compilers = ['typescript', '@types/node'].map(
      (name) => `${name}@${packages[`node_modules/${name}`]?.version}`,
    )
    await install(registry, project, `git+file://${repository}`, ...compilers)
  }

  async function installTarball(): Promise<void> {
    await run('npm', ['pack', '--loglevel=error', root], directory)
    tarball = join(directory, `vearchctl-${version}.tgz`)
    await install(registry, directory, '--global', `--prefix=${prefix}`, tarball)
  }

  /** Skips the test if the registry is unreachable. In CI the test fails instead. */
  function needsRegistry({skip}: TestContext): void {
    if (unreachable === null) return
    if (process.env.CI) throw unreachable
    skip(unreachable.message.slice(0, 200))
  }

  describe.each([
    {
      from: 'a git URL',
      program: () => join(project, 'node_modules', '.bin', 'vearchctl'),
      modules: () => join(project, 'node_modules'),
    },
    {
      from: 'a tarball, globally',
      program: () => join(prefix, 'bin', 'vearchctl'),
      modules: () => join(prefix, 'lib', 'node_modules'),
    },
  ])('from $from', ({from, program, modules}) => {
    it('has the tested versions of its dependencies', async (context) => {
      needsRegistry(context)
      const tested = Object.entries(packages).filter(
        ([path, {inBundle}]) => inBundle === true || path.replace('node_modules/', '') in dependencies,
      )
      const installed = tested.map(async ([path, {inBundle}]) => {
        // In a project, npm puts what is not bundled beside the package.
        const folders = [join('vearchctl', path), ...(inBundle === true ? [] : [join('..', path)])]
        const files = folders.map((folder) => join(modules(), folder, 'package.json'))
        const file = files.find((each) => existsSync(each))
        return [path, file && (JSON.parse(await readFile(file, 'utf8')) as LockedPackage).version]
      })
      expect(await Promise.all(installed)).toEqual(tested.map(([path, locked]) => [path, locked.version]))
    })

    it('starts a cluster that answers a search', async (context) => {
      needsRegistry(context)
      expect(await run(program(), ['--version'], directory)).toMatch(`vearchctl ${version} `)
      const cluster = await WholeCluster.start({directory: join(directory, `cluster of ${from}`), program: program()})
      try {
        await searchFirst(cluster)
        if (from === 'a git URL') expect(await listWithLibrary(cluster)).toBe('shop/items 1')
      } finally {
        expect(await cluster.process.end()).toBe(0)
      }
    })
  })

  /** Compiles and runs a program that uses the library, with strict type checks and without `skipLibCheck`. */
  async function listWithLibrary({conf}: WholeCluster): Promise<string> {
    const compilerOptions = {
      ...{target: 'ES2022', module: 'NodeNext', types: ['node'], skipLibCheck: false},
      ...{strict: true, exactOptionalPropertyTypes: true, noUncheckedIndexedAccess: true, verbatimModuleSyntax: true},
    }
    await writeFile(join(project, 'tsconfig.json'), JSON.stringify({compilerOptions, files: ['list.ts']}))
    await writeFile(join(project, 'list.ts'), libraryProgram)
    await run(join(project, 'node_modules', '.bin', 'tsc'), ['-p', project], project)
    return run(process.execPath, ['list.js', conf], project)
  }

  it('becomes a Debian package', {timeout: 2 * commandTimeoutMs}, async (context) => {
    needsRegistry(context)
    if (!existsSync('/usr/bin/dpkg-deb')) context.skip('dpkg-deb is not installed')
    await run('sh', [join(root, 'packaging', 'deb', 'build.sh'), tarball], directory, {npm_config_registry: registry})
    const [built = ''] = (await readdir(directory)).filter((name) => name.endsWith('.deb'))
    const unpacked = join(directory, 'deb')
    await run('dpkg-deb', ['--extract', built, unpacked], directory)
    expect(await run(join(unpacked, 'usr', 'bin', 'vearchctl'), ['--version'], directory)).toMatch(version)
    expect(existsSync(join(unpacked, 'lib', 'systemd', 'system', 'vearch@.service'))).toBe(true)
    const control = await run('dpkg-deb', ['--info', built], directory)
    expect(control).toMatch(/postinst[\s\S]*postrm[\s\S]*prerm[\s\S]*Depends: nodejs .*libc6 .*libstdc\+\+6 .*passwd/)
  })

  it('contains every page that its README links to', async (context) => {
    needsRegistry(context)
    const folder = join(project, 'node_modules', 'vearchctl')
    const readme = await readFile(join(folder, 'README.md'), 'utf8')
    const pages = [...readme.matchAll(/\]\((?!https?:|#)([^)#]+)/g)].map(([, page = '']) => page)
    expect(pages).toContain('docs/commands.md')
    expect(pages.filter((page) => !existsSync(join(folder, page)))).toEqual([])
  })
})

async function searchFirst(cluster: WholeCluster): Promise<void> {
  const index = {name: 'picture', type: 'HNSW', params: {metric_type: 'L2'}}
  const fields = [{name: 'picture', type: 'vector', dimension: 2, index}]
  const names = {db_name: 'shop', space_name: 'items'}
  const documents = [
    {_id: 'lamp', picture: [0, 1]},
    {_id: 'chair', picture: [1, 0]},
  ]
  await cluster.ask('POST', '/dbs/shop')
  await cluster.ask('POST', '/dbs/shop/spaces', {name: 'items', partition_num: 1, replica_num: 1, fields})
  await cluster.ask('POST', '/document/upsert', {...names, documents})
  const vectors = [{field: 'picture', feature: [0, 0.9]}]
  const found = await cluster.ask('POST', '/document/search', {...names, vectors, limit: 1})
  expect(found).toMatchObject({documents: [[{_id: 'lamp'}]]})
}

/** Starts a database of its own. The rest is the example from `src/index.ts`, with a configuration file from the command line. */
const libraryProgram = `
import {chooseTarget, Connections, listPartitions, Session, silentLog, systemEnv} from 'vearchctl'
import {Client, CodedError} from 'vearchctl/client'
import {startDatabase} from 'vearchctl/database'

const database = await startDatabase()
await database.client.createDb('own')
const refusal = await startDatabase({servers: 0}).catch((thrown: unknown) => thrown)
await database.stop()
if (!(database.client instanceof Client && refusal instanceof CodedError)) throw new Error('a class exists twice')

const target = chooseTarget({
  named: null, flags: {conf: process.argv[2]}, environment: {}, inUse: null, contexts: new Map(),
})
const connections = new Connections(target, {...systemEnv(silentLog), secrets: {}, askPassword: null})
const session = new Session(connections, {
  timeoutMs: 10_000, nodeTimeoutMs: 2_000, isDryRun: false, stateDirectory: '.', interrupt: new AbortController().signal,
})
const {rows} = await listPartitions(await session.reading(), {})
for (const {db, space, id} of rows) console.log(\`\${db}/\${space} \${id}\`)
session.end()
await connections.close()
`
