#!/usr/bin/env node
/** The build, as `npm run build` runs it. The kernels need nothing of the other steps, and are compiled beside them. */
import {spawn} from 'node:child_process'
import {once} from 'node:events'

const chains = [
  'tsc -p tsconfig.json --noCheck && node bin/manifest.js && node bin/bundles.js && node bin/ui.js',
  'node bin/kernels.js',
]
const ends = await Promise.all(chains.map((chain) => once(spawn(chain, {shell: true, stdio: 'inherit'}), 'exit')))
process.exitCode = ends.every(([code]) => code === 0) ? 0 : 1
