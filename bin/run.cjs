#!/usr/bin/env node
/**
 * The executable. It answers `--version` itself, before anything else is loaded, and the Tab key of a shell without the
 * command line library. Everything else is in `src/cli/run.ts`.
 *
 * It is CommonJS, because the loader of ES modules already uses the threads whose number is set here.
 */
const {existsSync, readdirSync, readFileSync} = require('node:fs')
const {enableCompileCache} = require('node:module')
const {availableParallelism} = require('node:os')
const {join} = require('node:path')

const root = join(__dirname, '..')
const argv = process.argv.slice(2)
const threadsMin = 16
const threadsPerCore = 4

// Disk access and name look-ups share these threads. With Node's default of four, a few merges or slow look-ups would
// delay the log's access to its disk.
process.env.UV_THREADPOOL_SIZE ??= String(Math.max(threadsMin, threadsPerCore * availableParallelism()))

if (argv.length === 1 && ['--version', '-V', 'version'].includes(argv[0])) {
  const {version} = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  process.stdout.write(`vearchctl ${version} (node ${process.versions.node}, ${process.platform} ${process.arch})\n`)
} else if (!existsSync(join(root, 'dist', 'manifest.json'))) {
  const how = existsSync(join(root, 'src'))
    ? `node ${join(root, 'bin', 'prepare.js')} does it`
    : 'install it again, without --ignore-scripts'
  process.stderr.write(`vearchctl is not compiled: ${how}\n`)
  process.exitCode = 1
} else if (argv[0] === '__complete') {
  enableCompileCache?.()
  import('../dist/src/cli/completion/print-candidates.js').then(({printCandidates}) =>
    printCandidates(argv.slice(1), root),
  )
} else {
  // Node 22.8 and later can keep compiled code between runs.
  enableCompileCache?.()
  // What some commands load is in a few files of their own (`bin/bundles.js`).
  const bundles = readdirSync(join(root, 'dist', 'bundles'))
  const bundle = bundles.find((name) => name.split('-').every((word, at) => word === argv[at]))
  import(bundle === undefined ? '../dist/src/cli/run.js' : `../dist/bundles/${bundle}/main.js`).then(
    ({runCommandLine, loaded}) => runCommandLine(argv, root, loaded),
  )
}
