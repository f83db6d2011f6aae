/** Finds etcd, and the tool that ends it together with this process. */

import {execFile} from 'node:child_process'
import {delimiter, join} from 'node:path'
import {promisify} from 'node:util'
import {sentence} from '../entity/sentence.js'
import type {Disk} from '../env/disk.js'
import {childEnvironment} from '../env/process/child-environment.js'
import {CodedError} from '../errors/coded-error.js'
import {type EtcdVersion, parseEtcdVersion} from './etcd-spec.js'

const answerTimeoutMs = 5_000
const run = (command: string, args: readonly string[]) =>
  promisify(execFile)(command, args, {timeout: answerTimeoutMs, env: childEnvironment()})

export type Environment = Readonly<Record<string, string | undefined>>

/** The binary named by VEARCH_ETCD_BIN, else the first `etcd` on PATH, else null. */
export async function findEtcd(environment: Environment, disk: Disk): Promise<string | null> {
  const {VEARCH_ETCD_BIN, PATH = ''} = environment
  const candidates = VEARCH_ETCD_BIN
    ? [VEARCH_ETCD_BIN]
    : PATH.split(delimiter).flatMap((directory) => (directory === '' ? [] : [join(directory, 'etcd')]))
  // As a shell does, it skips directories that this user may not enter.
  for (const candidate of candidates) if (await disk.exists(candidate).catch(() => false)) return candidate
  return null
}

export function etcdMissing({VEARCH_ETCD_BIN}: Environment): CodedError {
  const detail = VEARCH_ETCD_BIN
    ? sentence`VEARCH_ETCD_BIN is set to ${VEARCH_ETCD_BIN}, which does not exist`
    : sentence`no etcd program found on PATH`
  return new CodedError('ETCD_MISSING', detail, {
    hint: 'install etcd (on Debian: apt-get install --no-install-recommends etcd-server, then systemctl disable --now etcd, because the package starts a service), or set VEARCH_ETCD_BIN to its path, or use an external etcd with self_manage_etcd = true and [etcd]',
  })
}

/** Throws ETCD_MISSING if the binary does not run. */
export async function etcdVersion(binary: string): Promise<EtcdVersion> {
  const {stdout} = await run(binary, ['--version']).catch((cause: unknown) => {
    throw new CodedError('ETCD_MISSING', `${binary} cannot be run: ${(cause as Error).message}`, {cause})
  })
  const version = parseEtcdVersion(stdout)
  if (version === null)
    throw new CodedError('ETCD_MISSING', `${binary} is not etcd: --version printed ${JSON.stringify(stdout)}`)
  return version
}

/**
 * A command prefix that makes the kernel end the child when this process dies, even by kill -9: `setpriv` of util-linux.
 * Where it does not exist (macOS, BusyBox), the prefix is empty, and the next start ends an orphan.
 */
export async function diesWithParent(): Promise<readonly string[]> {
  const prefix = ['setpriv', '--pdeathsig', 'KILL', '--']
  const [command = '', ...rest] = prefix
  return run(command, [...rest, 'true']).then(
    () => prefix,
    () => [],
  )
}
