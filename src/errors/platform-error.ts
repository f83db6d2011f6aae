import {sentence} from '../entity/sentence.js'
import {CodedError} from './coded-error.js'

/** The loaders of lmdb and of jieba throw errors without a code if they find no compiled part. */
const notInstalled = /^(?:No native build was found|Cannot find native binding|Failed to load native binding)/

/** The error for a package whose compiled part cannot be loaded on this machine; null for any other fault. */
export function platformError(thrown: unknown): CodedError | null {
  if (!(thrown instanceof Error)) return null
  const isRefused = 'code' in thrown && thrown.code === 'ERR_DLOPEN_FAILED'
  if (!isRefused && !notInstalled.test(thrown.message)) return null
  const platform = `${process.platform} ${process.arch}`
  const [, needed] = /version \W(GLIBC(?:XX)?_[\d.]+)\W not found/.exec(thrown.message) ?? []
  const detail =
    needed === undefined
      ? sentence`a native package cannot be loaded on ${platform}: ${thrown.message.split('\n')[0]}`
      : sentence`the libraries of this system are too old: a native package needs ${needed}`
  const hint =
    needed === undefined
      ? sentence`on Linux or macOS with x64 or arm64, install vearchctl again on this machine, without --omit=optional; see docs/install.md#platforms`
      : sentence`use a system or a container with glibc 2.34 or newer, such as Debian 12, Ubuntu 22.04 or RHEL 9; see docs/install.md#platforms`
  return new CodedError('UNSUPPORTED_PLATFORM', detail, {hint, cause: thrown})
}
