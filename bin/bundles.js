#!/usr/bin/env node
/**
 * Puts what the most frequent commands load into a few files for each, in `dist/bundles`, as part of every build. Node.js
 * needs about a millisecond for each file that it loads: a server has some 700 of them, and `health` 200.
 *
 * Packages are not included: they stay as npm installed them, so that `npm audit fix` reaches them.
 */
import {rmSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {build} from 'esbuild'

const root = join(dirname(fileURLToPath(import.meta.url)), '..')
const bundles = join(root, 'dist', 'bundles')
const commands = [['node', 'start'], ['node', 'list'], ['partitions', 'list'], ['health']]
rmSync(bundles, {recursive: true, force: true})
await Promise.all(commands.map(bundle))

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
    bundle: true,
    splitting: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    target: 'node20',
    sourcemap: 'linked',
    sourcesContent: false,
    legalComments: 'none',
    logLevel: 'warning',
  })
}
