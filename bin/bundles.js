#!/usr/bin/env node
/**
 * Puts what the most frequent commands load into a few files for each, in `dist/bundles`, as part of every build. Node.js
 * needs about a millisecond for each file that it loads: a server has some 700 of them, and `health` 200. The program of
 * the engine's workers becomes one file too, in the form that `src/env/process/threads.ts` runs, and so does `vearchctl/database`.
 *
 * Packages are not included: they stay as npm installed them, so that `npm audit` sees them.
 */
import {rmSync} from 'node:fs'
import {dirname, join, relative} from 'node:path'
import {fileURLToPath} from 'node:url'
import {build} from 'esbuild'

const root = join(dirname(fileURLToPath(import.meta.url)), '..')
const dist = join(root, 'dist')
const bundles = join(dist, 'bundles')
const commands = [['node', 'start'], ['node', 'list'], ['partitions', 'list'], ['health']]
rmSync(bundles, {recursive: true, force: true})
const options = {
  bundle: true,
  packages: 'external',
  platform: 'node',
  format: 'esm',
  target: 'node20',
  sourcemap: 'linked',
  sourcesContent: false,
  legalComments: 'none',
  logLevel: 'warning',
}
await Promise.all([
  ...commands.map(bundle),
  bundleDatabase(),
  build({
    ...options,
    entryPoints: [join(root, 'src', 'engine', 'runtime', 'worker-main.ts')],
    outfile: join(dist, 'engine-worker.cjs'),
    format: 'cjs',
    sourcemap: false,
    define: {'import.meta.url': 'programUrl'},
    supported: {'dynamic-import': false},
  }),
])

function bundle(words) {
  return build({
    stdin: {
      contents: `
        export {runCommandLine} from './src/cli/run.js'
        export const loaded = {'${words.join(':')}': () => import('./commands/${words.join('/')}.js')}
      `,
      resolveDir: root,
      sourcefile: 'main.js',
    },
    outdir: join(bundles, words.join('-')),
    entryNames: 'main',
    splitting: true,
    ...options,
  })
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
