/** Runs npm as a user does. The npm settings, folders and packages of the test run itself are not passed on. */
import {spawn} from 'node:child_process'
import {once} from 'node:events'

/** These settings are passed on, because a user would have them in a configuration file. */
const inheritedSettings = /^npm_config_(registry|cache|userconfig|cafile|https_proxy|proxy|noproxy|offline)$/i
const unreachable =
  /\b(ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ENETUNREACH|EHOSTUNREACH|ENOTCACHED|ERR_SOCKET_TIMEOUT)\b/

const environment = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name) || inheritedSettings.test(name)),
  ),
  // With npm's default, one stalled download waits five minutes.
  npm_config_fetch_timeout: '60000',
  npm_config_update_notifier: 'false',
  // If a command hangs, its last lines say at which step.
  npm_config_timing: 'true',
  NODE_ENV: undefined,
  PATH: (process.env.PATH ?? '')
    .split(':')
    .filter((folder) => !folder.endsWith('node_modules/.bin'))
    .join(':'),
}

/** Several times as long as the slowest command takes on a busy machine. */
export const commandTimeoutMs = 600_000

/** The registry is unreachable, so no package can be installed. */
export class RegistryUnreachable extends Error {}

/** Returns what the command printed. Rejects with its output, or with RegistryUnreachable if that is the reason. */
export async function run(
  command: string,
  args: readonly string[],
  directory: string,
  more: NodeJS.ProcessEnv = {},
): Promise<string> {
  const child = spawn(command, args, {
    cwd: directory,
    env: {...environment, ...more},
    stdio: ['ignore', 'pipe', 'pipe'],
    signal: AbortSignal.timeout(commandTimeoutMs),
    killSignal: 'SIGKILL',
  })
  let [stdout, stderr] = ['', '']
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text
  })
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text
  })
  const [code] = await once(child, 'close').catch((thrown: Error) => [thrown.cause ?? thrown])
  if (code === 0) return stdout.trim()
  const output = `${command} ${args.join(' ')} ended with ${code}:\n${stdout}${stderr.slice(-1_500)}`
  if (command === 'npm' && unreachable.test(stderr)) throw new RegistryUnreachable(`npm reaches no registry: ${output}`)
  throw new Error(output)
}

/** Uses npm's cache if possible. Packages whose `engines` do not allow this Node.js version are refused. */
export function install(registry: string, directory: string, ...args: readonly string[]): Promise<string> {
  return run('npm', ['install', '--prefer-offline', '--engine-strict', '--no-audit', '--no-fund', ...args], directory, {
    npm_config_registry: registry,
  })
}
