/**
 * Checks the architecture rules that a compiler does not check: which folder may import which, which files may access
 * the clock, the disk and the network, and how files are named.
 *
 * `violations` is a pure function of the files' texts. The second half of this file gives it one violation of each rule
 * and expects it to be reported.
 */
import {readdir, readFile} from 'node:fs/promises'
import {join, posix} from 'node:path'
import {describe, expect, test} from 'vitest'

const root = join(import.meta.dirname, '..')

/** A folder may import only folders of earlier layers. Folders of the same layer never import each other. */
const layers: readonly (readonly string[])[] = [
  ['entity', 'chinese'],
  ['errors'],
  ['config'],
  ['env'],
  ['formats', 'client'],
  ['meta'],
  ['raft'],
  ['raftstore'],
  ['engine'],
  ['conversion'],
  ['requests', 'metrics'],
  ['backup'],
  ['rpc'],
  ['ps', 'master', 'router'],
  ['http'],
  ['node'],
  ['admin'],
  ['cli'],
  ['commands'],
]

/** The layers of `src/admin`. A file imports only from its own layer and from earlier ones. */
const adminLayers = ['messages', 'session', 'snapshot', 'diagnosis', 'plan', 'topics']

/** Folders that commands reach through `admin` only. */
const onlyThroughAdmin = [
  'raft',
  'raftstore',
  'engine',
  'conversion',
  'requests',
  'metrics',
  'backup',
  'rpc',
  'ps',
  'master',
  'router',
  'http',
  'node',
]

/** The only files that may import a package. */
const owners: Readonly<Record<string, RegExp>> = {
  etcd3: /^src\/meta\/etcd-store[^/]*\.ts$/,
  aws4fetch: /^src\/backup\/s3-store\.ts$/,
  '@zvec/zvec': /^src\/conversion\/zvec-reader-main\.ts$/,
  '@node-rs/crc32': /^src\/env\/files\/crc32\.ts$/,
  'prom-client': /^src\/metrics\//,
  lmdb: /^src\/meta\/embedded\//,
  'find-my-way': /^src\/http\//,
  '@iarna/toml': /^src\/config\/toml-syntax\.ts$/,
  '@oclif/core': /^src\/cli\//,
  inquirer: /^src\/cli\//,
  'cli-table3': /^src\/cli\//,
  papaparse: /^src\/formats\//,
  hyparquet: /^src\/formats\//,
  'hyparquet-writer': /^src\/formats\//,
}

/** Access to the clock, randomness, the disk and the network. Only `env` may use these directly. */
const outsideAccess: Readonly<Record<string, RegExp>> = {
  clock:
    /\bDate\.now\b|\bperformance\.now\b|\bnew Date\(\)|\bsetTimeout\(|\bsetInterval\(|\bAbortSignal\.timeout\(|\bsetImmediate\b|'(?:node:)?timers/,
  randomness: /\bMath\.random\b|\brandomBytes\b|\brandomInt\b|\brandomUUID\b|\bgetRandomValues\b/,
  disk: /'(?:node:)?fs(?:\/promises)?'/,
  network: /(?:from |import\()'(?:node:)?(?:net|tls|dgram)'/,
}

/** Files outside `env` that need such access, and the reason. */
const accessExceptions: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  clock: {
    'src/cli/repl/terminal-gate.ts': 'restores keyboard input after Node’s own listener has run',
    'src/http/exchange.ts': 'sets the idle timeout of a real socket',
  },
  disk: {
    'src/node/roles.ts': 'reads the program’s own version from its package.json',
  },
  network: {
    'src/meta/etcd-tls.ts': 'only compares a certificate with a host',
    'src/meta/etcd-store-calls.ts': 'only prepares the certificates for the client of etcd',
    'src/node/etcd-spec.ts': 'only checks whether a text is an IP address',
    'src/node/etcd-supervisor.ts': 'checks which ports are free for a real child process',
  },
}

const forbiddenWords = /^(?:shards?|collections?|helpers?|managers?|utils?|common)$/i

type Files = ReadonlyMap<string, string>

function violations(files: Files): string[] {
  return [
    ...[...files].flatMap(([path, text]) => [
      ...importsOf(text).flatMap((target) => wrongImport(path, target)),
      ...wrongAccess(path, text),
      ...wrongNames(path, text),
    ]),
    ...cycles(files),
    ...sharedNames(files),
  ]
}

const exportedName = /^export (?:abstract |async )*(?:class|function\*?|const|type|interface) (\w+)/gm

/** What these files export is used with a prefix: `args.string()`, `flags.string()`, and the kernels of an arena. */
const namespaces = /^src\/(?:cli\/parameters\/(?:args|flags)\.ts$|engine\/kernels\/)/

/** An exported name must have one meaning, so no two files may export the same name. */
function sharedNames(files: Files): string[] {
  const homes = new Map<string, Set<string>>()
  for (const [path, text] of files) {
    if (namespaces.test(path)) continue
    for (const [, name = ''] of text.matchAll(exportedName)) homes.set(name, (homes.get(name) ?? new Set()).add(path))
  }
  return [...homes].flatMap(([name, paths]) =>
    paths.size > 1 ? [`${name} is exported by ${[...paths].toSorted().join(' and ')}`] : [],
  )
}

function importsOf(text: string): string[] {
  const statements = text.matchAll(/(?:^|[\s;(])(?:import|export)\b(?:[^'";]*?\bfrom)?\s*\(?\s*'([^']+)'/g)
  return [...statements].map(([, target = '']) => target)
}

function wrongImport(path: string, target: string): string[] {
  if (!target.startsWith('.')) {
    const name = target
      .split('/')
      .slice(0, target.startsWith('@') ? 2 : 1)
      .join('/')
    const owner = Object.hasOwn(owners, name) ? owners[name] : undefined
    return owner === undefined || owner.test(path) ? [] : [`${path} imports ${name}`]
  }
  const imported = resolve(path, target)
  const [from, to] = [folderOf(path), folderOf(imported)]
  const wrong = [`${path} imports ${imported}`]
  if (from === 'admin' && to === 'admin') return adminRank(imported) > adminRank(path) ? wrong : []
  if (from === null || from === to) return []
  if (to === null) return wrong
  if (rank(to) >= rank(from)) return wrong
  if (from === 'raft' && !/^src\/(entity\/ids|errors\/assert)\.ts$/.test(imported)) return wrong
  return from === 'commands' && onlyThroughAdmin.includes(to) ? wrong : []
}

function rank(folder: string): number {
  return layers.findIndex((layer) => layer.includes(folder))
}

function adminRank(path: string): number {
  return adminLayers.indexOf(path.split('/')[2] ?? '')
}

/** Returns null for `src/index.ts`, which may re-export anything and is imported by no other file. */
function folderOf(path: string): string | null {
  const [top = '', folder = '', ...rest] = path.split('/')
  if (top === 'commands') return top
  return top === 'src' && rest.length > 0 ? folder : null
}

function resolve(path: string, target: string): string {
  return posix.join(posix.dirname(path), target).replace(/\.js$/, '.ts')
}

function wrongAccess(path: string, text: string): string[] {
  if (folderOf(path) === 'env') return []
  const code = text.replace(/\/\*[\s\S]*?\*\/|(?<=^|\s)\/\/.*$/gm, '')
  return Object.entries(outsideAccess).flatMap(([resource, pattern]) =>
    pattern.test(code) && !Object.hasOwn(accessExceptions[resource] ?? {}, path)
      ? [`${path} accesses ${resource} directly`]
      : [],
  )
}

function wrongNames(path: string, text: string): string[] {
  const parts = path.replace(/\.ts$/, '').split('/')
  const isKebab = parts.every((part) => /^[a-z0-9]+(?:-[a-z0-9]+)*$/.test(part))
  const exported = [...text.matchAll(exportedName)]
  const words = [
    ...parts.flatMap((part) => part.split('-')).map((word) => [path, word] as const),
    ...exported.flatMap(([, name = '']) => wordsIn(name).map((word) => [`${path}: ${name}`, word] as const)),
  ]
  return [
    ...(folderOf(path) === 'admin' && adminRank(path) < 0 ? [`${path} is in no layer`] : []),
    ...(isKebab ? [] : [`${path} is not in kebab-case`]),
    ...words.flatMap(([where, word]) => (forbiddenWords.test(word) ? [`${where} says ${word}`] : [])),
  ]
}

function wordsIn(identifier: string): string[] {
  return identifier.split(/(?<=[a-z0-9])(?=[A-Z])|_/)
}

/** Reports each cycle once, by the files on it. An import of types counts too: none of the files can be read first. */
function cycles(files: Files): string[] {
  const graph = new Map(
    [...files].map(([path, text]) => [path, importsOf(text).map((target) => resolve(path, target))]),
  )
  const done = new Set<string>()
  const found = new Set<string>()
  const visit = (path: string, trail: readonly string[]): void => {
    const at = trail.indexOf(path)
    if (at >= 0) found.add(`cycle: ${trail.slice(at).toSorted().join(', ')}`)
    if (at >= 0 || done.has(path)) return
    for (const next of graph.get(path) ?? []) visit(next, [...trail, path])
    done.add(path)
  }
  for (const path of graph.keys()) visit(path, [])
  return [...found]
}

async function sources(): Promise<Files> {
  const found = new Map<string, string>()
  for (const top of ['src', 'commands']) {
    for (const entry of await readdir(join(root, top), {recursive: true, withFileTypes: true})) {
      if (!entry.isFile() || !/(?<!\.d)\.ts$/.test(entry.name)) continue
      const path = join(entry.parentPath, entry.name)
      found.set(path.slice(root.length + 1).replaceAll('\\', '/'), await readFile(path, 'utf8'))
    }
  }
  return found
}

describe('the architecture rules', () => {
  test('hold in every file', async () => {
    const files = await sources()
    expect(files.size).toBeGreaterThan(50)
    expect(violations(files)).toEqual([])
  })

  test('have no unused exceptions', async () => {
    const files = await sources()
    const unused = Object.entries(accessExceptions).flatMap(([resource, paths]) =>
      Object.keys(paths).filter((path) => !outsideAccess[resource]?.test(files.get(path) ?? '')),
    )
    expect(unused).toEqual([])
  })
})

describe('the check of the rules', () => {
  const planted: readonly (readonly [rule: string, files: Readonly<Record<string, string>>, found: string])[] = [
    [
      'an import from a later layer',
      {'src/meta/a.ts': "import {x} from '../rpc/b.js'"},
      'src/meta/a.ts imports src/rpc/b.ts',
    ],
    [
      'an import from a later layer of admin',
      {'src/admin/snapshot/a.ts': "import {x} from '../diagnosis/b.js'"},
      'src/admin/snapshot/a.ts imports src/admin/diagnosis/b.ts',
    ],
    ['a file of admin outside its layers', {'src/admin/other/a.ts': ''}, 'src/admin/other/a.ts is in no layer'],
    [
      'an import from one role to another',
      {'src/ps/a.ts': "import {x} from '../master/b.js'"},
      'src/ps/a.ts imports src/master/b.ts',
    ],
    [
      'an import of a type from a later layer',
      {'src/entity/a.ts': "import type {X} from '../errors/b.js'"},
      'src/entity/a.ts imports src/errors/b.ts',
    ],
    [
      'a dynamic import',
      {'src/env/a.ts': "const x = await import('../meta/b.js')"},
      'src/env/a.ts imports src/meta/b.ts',
    ],
    ['a re-export', {'src/env/a.ts': "export {x} from '../meta/b.js'"}, 'src/env/a.ts imports src/meta/b.ts'],
    [
      'an import statement over several lines',
      {'src/env/a.ts': "import {\n  x,\n  y,\n} from '../meta/b.js'"},
      'src/env/a.ts imports src/meta/b.ts',
    ],
    [
      'an import for side effects only',
      {'src/env/a.ts': "import '../meta/b.js'"},
      'src/env/a.ts imports src/meta/b.ts',
    ],
    ['an import of src/index.ts', {'src/ps/a.ts': "import {x} from '../index.js'"}, 'src/ps/a.ts imports src/index.ts'],
    [
      'an import from raft of anything but ids',
      {'src/raft/a.ts': "import {x} from '../entity/db.js'"},
      'src/raft/a.ts imports src/entity/db.ts',
    ],
    [
      'an import from a command that bypasses admin',
      {'commands/a/b.ts': "import {x} from '../../src/ps/c.js'"},
      'commands/a/b.ts imports src/ps/c.ts',
    ],
    [
      'an import of an etcd client outside src/meta',
      {'src/admin/session/a.ts': "const {Etcd3} = await import('etcd3')"},
      'src/admin/session/a.ts imports etcd3',
    ],
    [
      'an import of a subpath of a package',
      {'src/ps/a.ts': "import {x} from '@oclif/core/flags'"},
      'src/ps/a.ts imports @oclif/core',
    ],
    ['use of the clock', {'src/ps/a.ts': 'const t = Date.now()'}, 'src/ps/a.ts accesses clock directly'],
    ['use of a timer', {'src/ps/a.ts': 'setTimeout(f, 5)'}, 'src/ps/a.ts accesses clock directly'],
    [
      'use of random values',
      {'src/ps/a.ts': "import {randomUUID} from 'node:crypto'"},
      'src/ps/a.ts accesses randomness directly',
    ],
    ['use of the disk', {'src/ps/a.ts': "import {open} from 'node:fs/promises'"}, 'src/ps/a.ts accesses disk directly'],
    ['use of a socket', {'src/ps/a.ts': "import {connect} from 'node:net'"}, 'src/ps/a.ts accesses network directly'],
    ['a file name in camel case', {'src/ps/aFile.ts': ''}, 'src/ps/aFile.ts is not in kebab-case'],
    ['a forbidden word in a file name', {'src/ps/disk-utils.ts': ''}, 'src/ps/disk-utils.ts says utils'],
    [
      'a forbidden word in an exported name',
      {'src/ps/a.ts': 'export class PartitionManager {}'},
      'src/ps/a.ts: PartitionManager says Manager',
    ],
    [
      'an import cycle',
      {'src/ps/a.ts': "import {x} from './b.js'", 'src/ps/b.ts': "import {type Y, y} from './a.js'"},
      'cycle: src/ps/a.ts, src/ps/b.ts',
    ],
    [
      'an import cycle of types',
      {'src/ps/a.ts': "import type {X} from './b.js'", 'src/ps/b.ts': "import {a} from './a.js'"},
      'cycle: src/ps/a.ts, src/ps/b.ts',
    ],
    [
      'a name that two files export',
      {'src/ps/a.ts': 'export interface Reply {}', 'src/master/b.ts': 'export type Reply = 1'},
      'Reply is exported by src/master/b.ts and src/ps/a.ts',
    ],
  ]
  test.each(planted)('reports %s', (_, files, found) => {
    expect(violations(new Map(Object.entries(files)))).toEqual([found])
  })

  test.each([
    ['the clock in a comment', {'src/ps/a.ts': '/** never Date.now() */\n// nor setTimeout(f)\nexport const a = 1'}],
    ['a forbidden word inside a longer word', {'src/ps/a.ts': 'export const stable = 1'}],
  ])('reports nothing for %s', (_, files) => {
    expect(violations(new Map(Object.entries(files)))).toEqual([])
  })
})
