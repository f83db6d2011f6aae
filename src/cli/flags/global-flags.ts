/** The flags that every command has. Settings that an operator uses for all commands can also come from the environment. */

import {timeNamed} from '../../admin/session/time-word.js'
import {sentence} from '../../entity/sentence.js'
import {misuse} from '../../errors/coded-error.js'
import {boolean, custom, integer, string} from '../parameters/flags.js'
import {duration} from './value-flags.js'

export const outputFormats = ['table', 'wide', 'json', 'jsonl', 'yaml', 'csv', 'tsv', 'name', 'jsonpath'] as const
export type OutputFormat = (typeof outputFormats)[number]

export const languages = ['en', 'zh'] as const
export type Language = (typeof languages)[number]

/** A list of words, separated by commas. */
export const list = custom<string[]>({parse: async (text) => partsOf(text), helpValue: 'A,B'})

const partsOf = (text: string) => text.split(',').filter((part) => part !== '')

/** The error does not repeat the text, because it has a password. */
const endpoints = custom<string[]>({
  parse: async (text) => {
    if (!text.includes('@')) return partsOf(text)
    throw misuse(
      sentence`an endpoint must not contain a user or a password`,
      sentence`write host:port, and use --user and --password-file, or --etcd-user and --etcd-password-file`,
    )
  },
  helpValue: 'A,B',
})

/** A revision or a time. A time such as `2h-ago` is resolved only when the cluster is read, by the clock of this machine. */
const pointInTime = custom<string>({
  helpValue: 'REVISION|TIME',
  parse: async (text) => {
    // Only the form is checked here, so any recent time can stand for now.
    if (/^[1-9]\d{0,15}$/.test(text) || timeNamed(text, Date.UTC(2030, 0)) !== null) return text
    throw misuse(
      sentence`--at ${text} is neither a revision nor a time`,
      sentence`examples: 88, 2h-ago, 14:02, 2026-08-01T14:02`,
    )
  },
})

const target = {helpGroup: 'TARGET'}
const output = {helpGroup: 'OUTPUT'}
const change = {helpGroup: 'CHANGES'}
const targetName = custom<string>({...target, helpValue: 'NAME'})
const targetFile = custom<string>({...target, helpValue: 'FILE'})

export interface Output<Report extends string> {
  readonly format: OutputFormat
  /** Path of the format `jsonpath`; empty for other formats. */
  readonly path: string
  /** A report format that only this command has. */
  readonly report: Report | null
}

export function outputFlag<Report extends string>(reports: readonly Report[]) {
  const names = [...outputFormats, ...reports].join(', ').replace('jsonpath', 'jsonpath=PATH')
  return custom<Output<Report>>({
    helpValue: 'FORMAT',
    parse: async (text) => {
      const report = reports.find((each) => each === text)
      if (report !== undefined) return {format: 'table', path: '', report}
      const [, name = '', path = ''] = /^([^=]*)=?(.*)$/s.exec(text) ?? []
      const known = outputFormats.find((each) => each === name)
      if (known !== undefined && (path !== '') === (known === 'jsonpath')) return {format: known, path, report: null}
      throw misuse(sentence`--output ${text} is not a format`, sentence`one of ${names}`)
    },
  })({...output, char: 'o', env: 'VEARCHCTL_OUTPUT', description: names})
}

export const globalFlags = {
  context: targetName({env: 'VEARCHCTL_CONTEXT', description: 'context from contexts.toml'}),
  conf: targetFile({env: 'VEARCH_CONF', description: 'configuration file of the cluster'}),
  cluster: targetName({env: 'VEARCH_CLUSTER', description: 'cluster name; overrides the configuration file'}),
  etcd: endpoints({...target, env: 'VEARCH_ETCD', description: 'etcd endpoints, host:port'}),
  'etcd-user': targetName({env: 'VEARCH_ETCD_USER', description: 'etcd user'}),
  'etcd-password-file': targetFile({
    env: 'VEARCH_ETCD_PASSWORD_FILE',
    description: 'file with the password of the etcd user',
  }),
  master: endpoints({...target, env: 'VEARCH_MASTER', description: 'master endpoints, host:port or URL'}),
  router: endpoints({...target, env: 'VEARCH_ROUTER', description: 'router endpoints, host:port or URL'}),
  user: targetName({env: 'VEARCH_USER', description: 'user for masters and routers, default root'}),
  'password-file': targetFile({
    env: 'VEARCH_PASSWORD_FILE',
    description: 'file with the password for masters and routers',
  }),
  cacert: targetFile({description: 'file with the CA certificate to trust, PEM'}),
  cert: targetFile({description: 'file with the client certificate, PEM'}),
  key: targetFile({description: 'file with the private key of the client certificate, PEM'}),
  'insecure-skip-verify': boolean({...target, description: 'do not verify certificates (insecure)'}),
  snapshot: targetFile({description: 'read an etcd snapshot, a backup or a debug bundle instead of the cluster'}),
  'passphrase-file': targetFile({
    env: 'VEARCHCTL_PASSPHRASE_FILE',
    description: 'file with the passphrase of an encrypted backup',
  }),
  at: pointInTime({
    ...target,
    description: 'read the metadata as of an etcd revision or a time: 2h-ago, 14:02, 2026-08-01T14:02',
  }),
  timeout: duration({
    ...target,
    description: 'time limit for the whole command; default 10s, more for commands that take longer',
  }),
  'node-timeout': duration({...target, helpValue: '2s', description: 'time limit for each server, default 2s'}),

  output: outputFlag<never>([]),
  json: boolean({...output, description: 'same as --output json'}),
  quiet: boolean({...output, char: 'q', description: 'print only ids or names; same as --output name'}),
  columns: list({...output, description: 'columns or fields to show, in this order'}),
  sort: string({...output, helpValue: 'COLUMN[:desc]', description: 'sort the rows by this column'}),
  filter: string({
    ...output,
    helpValue: 'EXPR',
    description: 'show only matching rows, for example: state != "ok" && 3 in replicas',
  }),
  limit: integer({...output, min: 0, helpValue: 'N', description: 'maximum number of rows'}),
  'no-headers': boolean({...output, description: 'omit the header line'}),
  'no-truncate': boolean({...output, description: 'do not shorten texts to fit the terminal'}),
  'no-formula-guard': boolean({
    ...output,
    description: "CSV and TSV: do not write or remove the ' that keeps a text such as =1+1 from being a formula",
  }),
  watch: duration({
    ...output,
    char: 'w',
    helpValue: '2s',
    description: 'repeat the command: refresh the screen, or print each change as a JSON line',
  }),
  color: string({
    ...output,
    options: ['auto', 'always', 'never'],
    default: 'auto',
    helpValue: 'auto|always|never',
    description: 'when to use colors; setting NO_COLOR always turns them off',
  }),
  lang: string({...output, env: 'VEARCHCTL_LANG', options: [...languages], description: 'language of messages'}),
  verbose: boolean({...output, char: 'v', description: 'log each request and the source of the result to stderr'}),
  debug: boolean({...output, description: 'write debug logs to stderr, and the stack trace of an error'}),

  yes: boolean({...change, char: 'y', description: 'skip the confirmation'}),
  'dry-run': boolean({...change, description: 'show the planned changes without making them'}),
  confirm: string({
    ...change,
    helpValue: 'CLUSTER',
    description: 'confirm a destructive change in a protected context',
  }),
  force: string({
    ...change,
    multiple: true,
    helpValue: 'GUARD',
    description: 'override one safety check; the error message names it',
  }),
  'read-only': boolean({...change, env: 'VEARCHCTL_READONLY', description: 'refuse all changes'}),
}

/** The flags that take no value. */
export const globalSwitches: ReadonlySet<string> = new Set([
  'help',
  ...Object.entries(globalFlags).flatMap(([name, {type}]) => (type === 'boolean' ? [name] : [])),
])

export const timeoutMsDefault = 10_000
export const nodeTimeoutMsDefault = 2_000
/** Interval of `--watch` without a value. */
export const watchDefault = '2s'
