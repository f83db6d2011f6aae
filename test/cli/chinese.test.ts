/** Every text of the command line must have a Chinese translation. */
import {readFile} from 'node:fs/promises'
import {describe, expect, test} from 'vitest'
import {cheatSheet} from '../../src/cli/help/cheat-sheet.js'
import {backupSentences} from '../../src/cli/words/chinese/backup-sentences.js'
import {cheats} from '../../src/cli/words/chinese/cheat.js'
import {commandSentences} from '../../src/cli/words/chinese/command-sentences.js'
import {configurationSentences} from '../../src/cli/words/chinese/configuration-sentences.js'
import {descriptions} from '../../src/cli/words/chinese/descriptions.js'
import {documentSentences} from '../../src/cli/words/chinese/document-sentences.js'
import {parameters} from '../../src/cli/words/chinese/parameters.js'
import {partitionSentences} from '../../src/cli/words/chinese/partition-sentences.js'
import {serverSentences} from '../../src/cli/words/chinese/server-sentences.js'
import {summaries, topics} from '../../src/cli/words/chinese/summaries.js'
import {translatorFor} from '../../src/cli/words/language.js'
import {lintConfig} from '../../src/config/lint.js'
import {loadConfig} from '../../src/config/load.js'
import {sentence} from '../../src/entity/sentence.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {sentenceTemplates} from '../source-texts.js'

const inChinese = await translatorFor('zh')

interface Described {
  readonly description?: string
  readonly hidden?: boolean
}
interface Command extends Described {
  readonly summary?: string
  readonly flags: Readonly<Record<string, Described>>
  readonly args: Readonly<Record<string, Described>>
}

const read = async (file: string): Promise<unknown> =>
  JSON.parse(await readFile(new URL(`../../${file}`, import.meta.url), 'utf8'))
const {flags: commonFlags, commands} = (await read('dist/manifest.json')) as Pick<Command, 'flags'> & {
  readonly commands: Readonly<Record<string, Command>>
}
const {oclif} = (await read('package.json')) as {oclif: {topics: object}}

const visible = Object.entries(commands).filter(([, {hidden}]) => hidden !== true)
const parametersOf = ({flags, args}: Pick<Command, 'flags' | 'args'>) =>
  [...Object.values(flags), ...Object.values(args)].filter(({hidden}) => hidden !== true)
const allParameters = [{flags: commonFlags, args: {}}, ...Object.values(commands)].flatMap(parametersOf)

test('the Chinese cheat sheet has every line', () => {
  expect(Object.keys(cheats)).toEqual(cheatSheet.map(({type}) => type))
})

describe('help in Chinese', () => {
  test('has every command, flag and argument', () => {
    const untranslated = (texts: Readonly<Record<string, string>>, all: readonly string[]) =>
      all.filter((text) => texts[text] === undefined)
    const described = visible.filter(([, {description}]) => description !== undefined)
    expect([
      ...untranslated(
        summaries,
        visible.map(([id]) => id),
      ),
      ...untranslated(
        descriptions,
        described.map(([id]) => id),
      ),
      ...untranslated(
        parameters,
        allParameters.flatMap(({description}) => description ?? []),
      ),
      ...untranslated(topics, Object.keys(oclif.topics)),
    ]).toEqual([])
  })

  test('has the same flags, states and numbers as the English text', () => {
    const names = (text = '') => [...new Set(text.match(/--[a-z-]+|\b[A-Z]{2,}\b|\b\d+\b/g))].toSorted()
    for (const [id, {summary, description}] of visible) {
      expect(names(summaries[id]), id).toEqual(names(summary))
      expect(names(descriptions[id]), id).toEqual(names(description))
    }
  })

  test('has no entry for a command, flag or topic that no longer exists', () => {
    const ids = [...Object.keys(summaries), ...Object.keys(descriptions)]
    expect(ids.filter((id) => commands[id] === undefined)).toEqual([])
    const used = new Set(allParameters.map(({description}) => description))
    expect(Object.keys(parameters).filter((text) => !used.has(text))).toEqual([])
    expect(Object.keys(topics).filter((name) => !Object.hasOwn(oclif.topics, name))).toEqual([])
  })

  test('has translated headings and unchanged names', async () => {
    const {stdout} = await runCli(['partitions', 'list', '--help', '--lang', 'zh'])
    expect(stdout).toMatch(
      /^列出分区及其副本和状态。\n\n用法\n {2}\$ vearchctl partitions list\n\n选项\n {2}--db=NAME +仅/,
    )
    expect(stdout).toContain('目标选项')
    const root = await runCli(['--help'], {environment: {LANG: 'zh_CN.UTF-8'}})
    expect(root.stdout).toMatch(/^与 Vearch 兼容.*主题.*命令.*health +显示集群的总体/s)
    expect((await runCli(['partitions', 'list', '--help'])).stdout).toMatch(/^List partitions/)
  })
})

describe('errors in Chinese', () => {
  test.each([
    [['partitions', 'show'], '错误: 缺少必需的参数：id\n'],
    [['partitions', 'show', 'x'], '错误: ID: 应为整数，而不是 x\n'],
    [['partitions', 'list', '--node', '0'], '错误: --node: 应为不小于 1 的整数，而不是 0\n'],
    [['partitions', 'list', '--timeout', 'x'], '提示: 例如：500ms, 10s, 2m\n'],
  ])('are translated for %j', async (words, message) => {
    const {code, stderr} = await runCli([...words, '--lang', 'zh'])
    expect([code, stderr]).toEqual([2, expect.stringContaining(message)])
    expect((await runJson([...words, '--lang', 'zh'])).body.error?.message).toMatch(/^[ -~]+$/)
  })

  test('keep texts without a translation, and the names in them', () => {
    expect(inChinese('something else happened')).toBe('something else happened')
    expect(inChinese(sentence`something ${sentence`its default`} happened`)).toBe('something 其默认值 happened')
    const place = 'etcd e:1, revision 8'
    expect(inChinese(sentence`key ${'/a/b'} does not exist (${place})`)).toBe('键 /a/b 不存在 (etcd e:1, revision 8)')
  })
})

test('every sentence of the sources has a Chinese translation, and every translation a sentence', async () => {
  const templates = [...(await sentenceTemplates())]
  const parts = [
    configurationSentences,
    serverSentences,
    commandSentences,
    partitionSentences,
    documentSentences,
    backupSentences,
  ]
  const translations = parts.flatMap((part) => Object.entries(part))
  expect(templates.length).toBeGreaterThan(300)
  expect(translations.map(([template]) => template).toSorted()).toEqual(templates.toSorted())
  const valuesIn = (template: string) => template.split('{}').length - 1
  const wrong = translations.filter(([template, chinese]) =>
    [...chinese.matchAll(/\{(\d*)\}/g)].some(([, at]) => at === '' || Number(at) >= valuesIn(template)),
  )
  expect(wrong).toEqual([])
})

test.each([
  ['that is not TOML', '[global'],
  ['without required keys', '[global]\nskip_auth = 7\n[masters]\n'],
  [
    'with invalid values',
    '[global]\nname = "a/b"\ndata = []\nself_manage_etcd = true\nskip_auth = "true"\n[[masters]]\naddress = 1\n[tls]\n',
  ],
  [
    'with conflicting and unknown keys',
    `[global]
name = "c"
data = ["/d"]
signkey = "k"
support_etcd_auth = true
[[masters]]
name = "m"
address = "a"
skip_auth = true
etcd_port = 1
[[masters]]
name = "m"
address = "a"
[ps]
rpc_port = 9001
RPC_PORT = 9002
raft_snap_concurency = 1
port = 1
nothing = 1
heartbeat-interval = 1000
heartbeat_interval = 1000
monitor_port = 7000
[router]
monitor_port = 7000
signkey = "k"
merge_router = true
`,
  ],
  [
    'with risky values',
    `[global]
name = "c"
data = ["d", "/tmp/d"]
signkey = "secret"
skip_auth = true
level = "debug"
resource_limit_rate = 0.99
[[masters]]
address = "10.0.0.1"
[[masters]]
address = "127.0.0.1"
[router]
rpc_timeout = 10
[ps]
rpc_timeout = 10000
heartbeat_interval = 1000
[tls]
cert_file = "/c"
key_file = "/k"
ca_file = "/a"
verify_host = false
`,
  ],
  [
    'with values that Vearch replaces, and with characters that nobody sees',
    `[global]
name = "c\u00a0"
data = ["/d "]
signkey = "k\u200b"
resource_name = "\ufffd"
[[masters]]
address = "10.0.0.1"
cluster_state = "init"
[ps]
heartbeat-interval = 200
`,
  ],
  ['with a code fence', '```toml\n'],
  ['with smart quotes', 'a = “b”'],
  ['with a no-break space', 'a =\u00a01'],
  ['with an invisible character', 'a =\u200b1'],
  ['with a full-width comma', 'a = [1，2]'],
  ['with a colon', 'a: 1'],
  ['with a text without quotes', 'a = b'],
  ['with a backslash', 'a = "C:\\data"'],
  ['with True', 'a = True'],
  ['with one master', '[global]\nname = "c"\ndata = ["/d"]\nsignkey = "k"\n[[masters]]\naddress = "10.0.0.1"'],
])('the findings about a configuration file %s are in Chinese', (_, text) => {
  const loaded = loadConfig(text, 'config.toml')
  const findings = [...loaded.findings, ...lintConfig(loaded)]
  expect(findings).not.toEqual([])
  const texts = findings.flatMap((finding) => [finding.text, finding.hint])
  expect(texts.filter((each) => inChinese(each) === String(each))).toEqual([])
})
