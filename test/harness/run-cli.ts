/**
 * Runs the compiled program and returns its output. It runs as a process of its own if the test needs one, and with CLI_PROCESSES
 * also the first time that a file runs a command; otherwise within this process, which gives the same results in a tenth of the time.
 */
import {spawn} from 'node:child_process'
import {mkdtempSync, rmSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {binary} from './cluster.js'
import {CommandRunner} from './command-runner.js'
import {noCloud} from './no-cloud.js'
import {until} from './until.js'

/** A home directory that replaces the tester's own, with its contexts and journal. */
export const home = mkdtempSync(join(tmpdir(), 'cli-home-'))
process.once('exit', () => rmSync(home, {recursive: true, force: true}))

export interface CliRun {
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
}

export interface CliOptions {
  readonly environment?: NodeJS.ProcessEnv
  /** Arguments for node itself, before the program. */
  readonly nodeArgs?: readonly string[]
  /** The working directory. */
  readonly cwd?: string
  /** Written to the standard input. */
  readonly input?: string | Uint8Array
  /** Called with the process after it was spawned, for example to read its first output and end it. */
  readonly onStart?: (child: ReturnType<typeof spawn>) => void
}

/** These commands run other commands, or are answered before the command runner exists. */
const needsProcess = new Set(['run', 'repl', '__complete'])

/** The commands that ran as a process. */
const hadProcess = new Set<string>()

let runner: Promise<CommandRunner> | undefined

export function runCli(args: readonly string[], options: CliOptions = {}): Promise<CliRun> {
  const {environment = {}, ...special} = options
  // Other variables are read from the environment of the process.
  const isUsual = Object.keys(special).length === 0 && Object.keys(environment).every((name) => /^XDG_/.test(name))
  const canRunHere = isUsual && !needsProcess.has(args[0] ?? '')
  const command = args.slice(0, 2).join(' ')
  if (canRunHere && (process.env.CLI_PROCESSES === undefined || hadProcess.has(command)))
    return runHere(args, environment)
  hadProcess.add(command)
  return runProcess(args, options)
}

async function runHere(args: readonly string[], environment: NodeJS.ProcessEnv): Promise<CliRun> {
  runner ??= openRunner()
  const {code, stdout, stderr} = await (await runner).run(args, {
    PATH: process.env.PATH,
    HOME: home,
    ...noCloud,
    ...environment,
  })
  return {code: code ?? 0, stdout, stderr}
}

/** Makes this process look like the program's own, because commands start background processes with its arguments and environment. */
function openRunner(): Promise<CommandRunner> {
  process.argv[1] = binary
  process.env.HOME = home
  delete process.env.XDG_CONFIG_HOME
  delete process.env.XDG_STATE_HOME
  return CommandRunner.open()
}

/** For commands that have to run at the same time: those within this process take turns. */
export function runProcess(args: readonly string[], options: CliOptions = {}): Promise<CliRun> {
  const {environment = {}, cwd, nodeArgs = [], input = '', onStart = () => {}} = options
  const child = spawn(process.execPath, [...nodeArgs, binary, ...args], {
    stdio: 'pipe',
    cwd,
    env: {PATH: process.env.PATH, HOME: home, ...noCloud, ...environment},
  })
  let stdout = ''
  let stderr = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text
  })
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text
  })
  // A program that does not read its input may have ended already.
  child.stdin.on('error', () => {}).end(input)
  onStart(child)
  return new Promise((resolve, reject) => {
    child.on('error', reject)
    child.on('close', (code) => resolve({code, stdout, stderr}))
  })
}

/** Runs a command that watches for changes, and repeats a change until the command has ended. Then no change is under way any more. */
export async function runWhileChanging(
  args: readonly string[],
  change: (round: number) => Promise<unknown>,
): Promise<CliRun> {
  const watching = runProcess(args, {})
  for (let round = 0; ; round++) {
    const ended = await Promise.race([watching, delay(200, null)])
    if (ended !== null) return ended
    await change(round)
  }
}

/** Waits until `health` says OK: on a busy machine, a lease may end and a reply come too late at any time. */
export function untilHealthy(conf: string): Promise<void> {
  const isHealthy = async () => /^OK /m.test((await runCli(['health', '--conf', conf])).stdout)
  return until('health says OK', isHealthy, 60_000, 500)
}

/** Returns the parsed envelope of a run with `--json`. */
export async function runJson(
  args: readonly string[],
  options: CliOptions = {},
): Promise<{code: number | null; body: JsonBody}> {
  const {code, stdout} = await runCli([...args, '--json'], options)
  return {code, body: JSON.parse(stdout) as JsonBody}
}

export interface JsonBody {
  readonly apiVersion: string
  readonly ok: boolean
  readonly data?: readonly Readonly<Record<string, unknown>>[]
  readonly source?: string | null
  readonly warnings?: readonly string[]
  readonly error?: {
    readonly code: string
    readonly message: string
    readonly hint: string | null
    readonly outcome: string
    readonly exit: number
  }
}
