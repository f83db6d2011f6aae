/**
 * The tests run in layers. LAYER selects one:
 *
 * - `quick` (default, `npm test`): everything that must pass before a commit, in a few minutes.
 * - `deep` (`npm run test:deep`): the tests in `*.deep.test.ts`, which explore, simulate and kill servers. Tests of the quick layer
 *   that accept a larger effort run here again, with more random values and longer sequences.
 * - `soak` (`npm run soak`): tests that take hours, and with new seeds every test that draws random values or checks elapsed time.
 *
 * The first two are repeatable: see `test/harness/repeatable.ts`. LANE selects a part of the deep layer, so that `.ci/run` can run both
 * at once: `live` has one file for each core, and `computing` one file that uses the processor while the others wait.
 */
import {readdirSync, readFileSync} from 'node:fs'
import {availableParallelism} from 'node:os'
import {dirname, join, relative} from 'node:path'
import {defineConfig, type Plugin} from 'vitest/config'
import {BaseSequencer, type TestSpecification} from 'vitest/node'
import {leaveCloud} from './test/harness/no-cloud.js'

leaveCloud()

const allTests = readdirSync('test', {recursive: true, encoding: 'utf8'})
  .filter((path) => path.endsWith('.test.ts'))
  .map((path) => `test/${path.replaceAll('\\', '/')}`)
const deepTests = allTests.filter((path) => path.endsWith('.deep.test.ts'))
const testsWith = (text: RegExp) => allTests.filter((path) => text.test(readFileSync(path, 'utf8')))

/** Matches the text of a test that accepts a larger effort in the deep layer. */
const acceptsEffort = /harness\/property\.js|process\.env\.(?:EXPLORER_STATES|FILTERS|FUZZ_\w+|HISTORIES|RAFT_SEEDS)/

/** Matches the text of a test that tries more where it need not be repeatable. */
const explores = /harness\/(?:property|repeatable)\.js|testSeed\(/

/** These deep tests start no cluster, so no lease or election waits for them. */
const computing = /^test\/(?:check|engine|sim|ps\/crash|conversion\/crash|raftstore\/wal-crash)/
const liveTests = [...deepTests.filter((path) => !computing.test(path)), ...testsWith(/\bRouterCluster\b/)]

const {LAYER = 'quick', LANE} = process.env
const isInLane = (path: string) => LANE === undefined || LANE === (liveTests.includes(path) ? 'live' : 'computing')
/** `test/harness/etcd.ts` has ports for four workers. */
const cores = Math.min(availableParallelism(), 4)

/** In processes that live for seconds, such as tests and their servers, V8's optimiser costs more than it gains. */
const NODE_FLAGS = '--no-turbo-inlining'

const layers = {
  quick: {
    include: ['test/**/*.test.ts'],
    exclude: deepTests,
    // Many of the files wait for processes and timers, and few start a cluster.
    workers: Math.min(cores + 1, 4),
    settings: {
      ...{PROPERTY_RUNS: 200, EXPLORER_STATES: 12_000, FUZZ_SEQUENCES: 8, FUZZ_OPERATIONS: 500},
      ...{FILTERS: 10, HISTORIES: 100, RAFT_SEEDS: 5, NODE_FLAGS, REPEATABLE: 1},
    },
  },
  deep: {
    include: [...deepTests, ...testsWith(acceptsEffort)].filter(isInLane),
    exclude: [],
    workers: LANE === 'computing' ? 1 : cores,
    // Sized so that `.ci/run` takes about 45 minutes on two slow cores. The soak layer tries more values, with new seeds.
    settings: {
      ...{PROPERTY_RUNS: 1_000, EXPLORER_STATES: 60_000, FUZZ_SEQUENCES: 40, FUZZ_OPERATIONS: 2_500},
      ...{HISTORIES: 300, SWEEP_STRIDE: 17, CLI_PROCESSES: 1, NODE_FLAGS, REPEATABLE: 1},
    },
  },
  soak: {
    include: ['test/soak/*.soak.ts', ...testsWith(explores)],
    exclude: [],
    workers: cores,
    settings: {
      PROPERTY_RUNS: 3_500,
      EXPLORER_STATES: 300_000,
      FUZZ_SEQUENCES: 200,
      FUZZ_OPERATIONS: 12_000,
      CLI_PROCESSES: 1,
    },
  },
}

const layer = layers[LAYER as keyof typeof layers]
if (layer === undefined) throw new Error(`LAYER must be one of ${Object.keys(layers).join(', ')}, not ${LAYER}`)
// A variable that the caller has set takes precedence.
for (const [name, value] of Object.entries(layer.settings)) process.env[name] ??= `${value}`

/** Starts the slowest files first, so that the run does not end with one of them alone. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files)
    const isLong = ({moduleId}: TestSpecification) =>
      /\/test\/(?:sim|chaos|faults|contract|commands|install|e2e|golden|backup|ps\/crash|raft\/explorer)/.test(moduleId)
    return [...sorted.filter(isLong), ...sorted.filter((file) => !isLong(file))]
  }
}

/** These tests leave nothing behind in their process. One process runs many files and loads their shared modules once. */
const sharedFolders = `
  admin backup check cli client config docs engine entity env formats
  http master node ps raft raftstore requests router rpc sim`
const sharing =
  LAYER === 'quick'
    ? sharedFolders
        .trim()
        .split(/\s+/)
        .map((name) => `test/${name}/**/*.test.ts`)
    : []
const units = {name: 'units', isolate: false, include: sharing, exclude: layer.exclude}
const rest = {name: 'rest', include: layer.include, exclude: [...layer.exclude, ...sharing]}

/** Lets tests import the compiled program, so that its sources are not compiled again and run at full speed. */
const compiledProgram: Plugin = {
  name: 'compiled-program',
  enforce: 'pre',
  resolveId(id, importer = '') {
    const path = id.startsWith('.') ? relative(import.meta.dirname, join(dirname(importer), id)) : ''
    return /^(?:src|commands)[\\/].*\.js$/.test(path) ? join(import.meta.dirname, 'dist', path) : null
  },
}
/** These scripts compile first. With `npx vitest`, `dist` may be outdated. */
const isCompiled = ['test', 'test:deep', 'soak'].includes(process.env.npm_lifecycle_event ?? '')

export default defineConfig({
  plugins: isCompiled ? [compiledProgram] : [],
  test: {
    projects: (sharing.length > 0 ? [units, rest] : [rest]).map((test) => ({extends: true, test})),
    sequence: {sequencer: LongestFirst},
    // These end a test that hangs. They say nothing about speed, so they leave room for a slow machine.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    // The summary of `.ci/run` has only the message of a failure, which must show the wrong value.
    chaiConfig: {truncateThreshold: 400},
    expect: {poll: {timeout: 120_000}},
    // The dial timeout includes the login, whose bcrypt takes seconds on a busy machine.
    env: {ETCDCTL_DIAL_TIMEOUT: '30s', ETCDCTL_COMMAND_TIMEOUT: '30s'},
    reporters: ['./test/harness/progress-reporter.ts', './test/harness/figures-reporter.ts'],
    pool: 'forks',
    execArgv: NODE_FLAGS.split(' '),
    // The tests and the compiled commands must share one instance of each compiled module.
    server: {deps: {external: [/\/dist\//]}},
    maxWorkers: layer.workers,
  },
})
