#!/usr/bin/env node
/**
 * The executable. It answers `--version` itself, before anything else is loaded, and the Tab key of a shell without the
 * command line library. Everything else is in `src/cli/run.ts`.
 *
 * It is CommonJS, because the loader of ES modules already uses the threads whose number is set here.
 */
require('./check-node.cjs')

const {existsSync, readFileSync} = require('node:fs')
const {enableCompileCache, findPackageJSON} = require('node:module')
const {availableParallelism} = require('node:os')
const {join} = require('node:path')

const root = join(__dirname, '..')
const bundles = join(root, 'dist', 'bundles')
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
} else if (process.env.VEARCHCTL_START_CHECK !== undefined) {
  // A server asks for this before it restarts itself. It loads most packages only when it needs them.
  for (const name of Object.keys(require('../package.json').dependencies)) findPackageJSON(name, __filename)
  if (existsSync(bundles)) loadServer()
} else if (argv[0] === '__complete') {
  enableCompileCache()
  import('../dist/src/cli/completion/print-candidates.js').then(({printCandidates}) =>
    printCandidates(argv.slice(1), root),
  )
} else {
  enableCompileCache()
  loadCommandLine().then(({runCommandLine, loaded}) => runCommandLine(argv, root, loaded))
}

/** The compiled modules can run every line, and the bundles of `bin/bundles.js` load faster. */
async function loadCommandLine() {
  const modules = () => import('../dist/src/cli/run.js')
  if (!existsSync(bundles)) return modules()
  if (argv.includes('--help') && !argv.includes('--')) return import('../dist/bundles/help/main.js')
  if (argv[0] === 'node' && argv[1] === 'start') return loadServer()
  // The line may name a command that `commands.cjs` lacks; an empty one starts the REPL.
  if (argv.length === 0 || argv.some((word) => ['start', 'repl', 'run'].includes(word))) return modules()
  return require('../dist/bundles/commands.cjs')
}

/**
 * If a full garbage collection frees the hidden class of Node's tick objects, every later `process.nextTick` takes four times
 * as long, and `node:http` calls it several times for each request. So one of them is kept, before loading causes a collection.
 */
function loadServer() {
  process.nextTick(() => {
    exports.tick = require('node:async_hooks').executionAsyncResource()
  })
  return import('../dist/bundles/node-start/main.js')
}
