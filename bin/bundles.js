#!/usr/bin/env node
/**
 * Puts a server and the help into a few files each, and the other commands into one, in `dist/bundles`, in every build. Node.js
 * needs about a millisecond for each file that it loads: a server has some 700 of them, and a command 100 to 200. The program of
 * the engine's workers becomes one file too, in the form that `src/env/process/threads.ts` runs, and so does `vearchctl/database`.
 *
 * Packages are not included: they stay as npm installed them, so that `npm audit` sees them.
 */
import {readFileSync, rmSync} from 'node:fs'
import {join, relative} from 'node:path'
import {build} from 'esbuild'

const root = join(import.meta.dirname, '..')
const dist = join(root, 'dist')
const bundles = join(dist, 'bundles')
const {commands} = JSON.parse(readFileSync(join(dist, 'command-names.json'), 'utf8'))
/** `repl` and `run` can run every command, also a server, so they are in no bundle. */
const {'node:start': server, repl: _repl, run: _run, ...others} = commands
rmSync(bundles, {recursive: true, force: true})
const options = {
  bundle: true,
  packages: 'external',
  platform: 'node',
  format: 'esm',
  target: 'node26',
  sourcemap: 'linked',
  sourcesContent: false,
  legalComments: 'none',
  logLevel: 'warning',
}
const commonJs = {format: 'cjs', define: {'import.meta.url': 'programUrl'}, supported: {'dynamic-import': false}}
await Promise.all([
  bundleInChunks('node-start', {'node:start': server}),
  bundleInChunks('help', {}),
  bundleCommands(),
  bundleDatabase(),
  build({
    ...options,
    ...commonJs,
    entryPoints: [join(root, 'src', 'engine', 'runtime', 'worker-main.ts')],
    outfile: join(dist, 'engine-worker.cjs'),
    sourcemap: false,
  }),
])

/** `files` are those of the commands, by id. */
function entryOf(files) {
  const loaders = Object.entries(files).map(([id, file]) => `'${id}': () => import('./commands/${file}')`)
  const contents = `export {runCommandLine} from './src/cli/run.js'; export const loaded = {${loaders}}`
  return {contents, resolveDir: root, sourcefile: 'main.js'}
}

function bundleInChunks(name, files) {
  return build({...options, stdin: entryOf(files), outdir: join(bundles, name), entryNames: 'main', splitting: true})
}

/** A module of this file runs when it is first needed. With Node's compile cache, V8 does not even parse the others. */
async function bundleCommands() {
  const outfile = join(bundles, 'commands.cjs')
  const banner = {js: `'use strict'; const programUrl = require('node:url').pathToFileURL(__filename).href;`}
  const plugins = [{name: 'imports', setup: keepDefaultExports}]
  await build({...options, ...commonJs, stdin: entryOf(others), outfile, banner, plugins})
}

/**
 * In a `"type": "module"` package, esbuild turns `import('p')` into a `require` whose whole result is the default export. That is
 * wrong if `p` is an ES module, so `p` is imported through a module outside the package, where esbuild checks `__esModule`.
 */
function keepDefaultExports({onResolve, onLoad}) {
  const namespace = 'package'
  onResolve({filter: /^[^.]/}, ({path, kind}) => (kind === 'dynamic-import' ? {path, namespace} : null))
  onLoad({filter: /./, namespace}, ({path}) => ({
    contents: `export * from '${path}'; export {default} from '${path}'`,
    resolveDir: root,
  }))
}

/** The modules of `vearchctl/client` stay outside, so that a program has one `Client` and one `CodedError` for `instanceof`. */
async function bundleDatabase() {
  const from = (path) => ({...options, absWorkingDir: dist, entryPoints: [path], outdir: dist})
  const {metafile} = await build({...from('src/client/client.js'), metafile: true, write: false})
  const outside = ({path, resolveDir}) => {
    const module = relative(dist, join(resolveDir, path)).replaceAll('\\', '/')
    return module in metafile.inputs ? {path: `./${module}`, external: true} : null
  }
  const setup = ({onResolve}) => onResolve({filter: /^\./}, outside)
  await build({...from('src/database.js'), plugins: [{name: 'client', setup}]})
}
