/** Runs npm as a user does. The npm settings, folders and packages of the test run itself are not passed on. */
import {spawn} from 'node:child_process'

/** These settings are passed on, because a user would have them in a configuration file. */
const inheritedSettings = /^npm_config_(registry|cache|userconfig|cafile|https_proxy|proxy|noproxy|offline)$/i
const unreachable =
  /\b(ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ECONNRESET|ETIMEDOUT|ENETUNREACH|EHOSTUNREACH|ENOTCACHED|ERR_SOCKET_TIMEOUT)\b/

const environment = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name) || inheritedSettings.test(name)),
  ),
  // With npm's defaults, one stalled download waits five minutes, and a registry that is busy for 70 seconds fails the installation.
  npm_config_fetch_timeout: '60000',
  npm_config_fetch_retries: '6',
  NODE_ENV: undefined,
  PATH: (process.env.PATH ?? '')
    .split(':')
    .filter((folder) => !folder.endsWith('node_modules/.bin'))
    .join(':'),
}

/** The registry is unreachable, so no package can be installed. */
export class RegistryUnreachable extends Error {}

/** Returns what the command printed. Rejects with its output, or with RegistryUnreachable if that is the reason. */
export async function run(command: string, args: readonly string[], directory: string): Promise<string> {
  const child = spawn(command, args, {cwd: directory, env: environment, stdio: ['ignore', 'pipe', 'pipe']})
  let [stdout, stderr] = ['', '']
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text
  })
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text
  })
  const code = await new Promise((resolve, reject) => child.once('error', reject).once('close', resolve))
  if (code === 0) return stdout.trim()
  const output = `${command} ${args.join(' ')} ended with ${code}:\n${stdout}${stderr}`
  if (command === 'npm' && unreachable.test(output)) throw new RegistryUnreachable(`npm reaches no registry: ${output}`)
  throw new Error(output)
}

/** Uses npm's cache if possible. Packages whose `engines` do not allow this Node.js version are refused. */
export function install(directory: string, ...args: readonly string[]): Promise<string> {
  return run('npm', ['install', '--prefer-offline', '--engine-strict', '--no-audit', '--no-fund', ...args], directory)
}
