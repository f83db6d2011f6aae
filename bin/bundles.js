#!/usr/bin/env node
/**
 * Puts what the most frequent commands load into a few files for each, in `dist/bundles`, as part of every build. Node.js
 * needs about a millisecond for each file that it loads: a server has some 700 of them, and `health` 200. The program of
 * the engine's workers becomes one file too, in the form that `src/env/process/threads.ts` runs.
 *
 * Packages are not included: they stay as npm installed them, so that `npm audit` sees them.
 */
import {rmSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {build} from 'esbuild'

const root = join(dirname(fileURLToPath(import.meta.url)), '..')
const bundles = join(root, 'dist', 'bundles')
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
  build({
    ...options,
    entryPoints: [join(root, 'src', 'engine', 'runtime', 'worker-main.ts')],
    outfile: join(root, 'dist', 'engine-worker.cjs'),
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
