/** Every text of the command line must have a Chinese translation. */
import {readdir, readFile} from 'node:fs/promises'
import {resolve} from 'node:path'
import {describe, expect, test} from 'vitest'
import {messageTemplates} from '../../src/admin/messages/message.js'
import {fieldMeanings} from '../../src/admin/topics/field-meanings.js'
import {chinese, chineseParts} from '../../src/chinese/catalogue.js'
import {CommandSet} from '../../src/cli/command-set.js'
import {cheatSheet} from '../../src/cli/help/cheat-sheet.js'
import type {ConfigKey} from '../../src/config/key.js'
import {lintConfig} from '../../src/config/lint.js'
import {loadConfig} from '../../src/config/load.js'
import {deadAnywhere, deadKeys, schema} from '../../src/config/schema.js'
import {sentence} from '../../src/entity/sentence.js'
import {chineseWords} from '../harness/chinese-words.js'
import {runCli, runJson} from '../harness/run-cli.js'
import {sentenceTemplates} from '../source-texts.js'

const inChinese = chineseWords.translate
const {about, topics, manifest} = await (await CommandSet.read(resolve('.'))).documented()
const commands = Object.values(manifest.commands).filter(({hidden}) => hidden !== true)
const ofCommands = commands.flatMap(({summary = '', description}) => [summary, description ?? []].flat())
const sentences = [...(await sentenceTemplates())]
const messages = await messageTexts()

async function messageTexts(): Promise<string[]> {
  const files = (await readdir('src', {recursive: true})).filter((name) => name.endsWith('.ts'))
  for (const path of files.map((name) => resolve('src', name))) {
    if (/= texts\(/.test(await readFile(path, 'utf8'))) await import(path)
  }
  // The process also runs other test files, which may have defined messages of their own.
  return [...messageTemplates].flatMap(([id, text]) => (id.startsWith('test.') ? [] : [text]))
}

describe('the catalogue', () => {
  test('has every English text once, and no other', () => {
    const parameters = [manifest.flags, ...commands.flatMap(({flags, args}) => [flags, args])].flatMap(Object.values)
    const keys = Object.values(schema).flatMap((section) => Object.values(section) as ConfigKey<unknown>[])
    const english = new Set([
      ...[about, ...topics.values(), ...ofCommands, ...sentences, ...messages, ...Object.values(fieldMeanings)],
      ...parameters.flatMap(({description, hidden}) => (hidden === true ? [] : (description ?? []))),
      ...cheatSheet.map(({does}) => does),
      ...keys.flatMap(({note, expects}) => [note, expects]),
      ...[...Object.values(deadKeys), deadAnywhere].flatMap((why) => Object.values(why)),
    ])
    expect(Math.min(sentences.length, messages.length)).toBeGreaterThan(300)
    expect(chineseParts.flatMap(Object.keys).toSorted()).toEqual([...english].toSorted())
  })

  test('uses only the values that a sentence has', () => {
    const isWrong = (template: string) =>
      [...(chinese[template] ?? '').matchAll(/\{(\d*)\}/g)].some(
        ([, at]) => at === '' || Number(at) >= template.split('{}').length - 1,
      )
    expect(sentences.filter(isWrong)).toEqual([])
  })

  test.each([
    ['the parameters of each message', messages, /\{\w+\}/g],
    ['the flags, states and numbers of each command’s help', ofCommands, /--[a-z-]+|\b[A-Z]{2,}\b|\b\d+\b/g],
  ])('keeps %s', (_, texts, pattern) => {
    const names = (text = '') => [...new Set(text.match(pattern))].toSorted()
    for (const text of texts) expect(names(chinese[text]), text).toEqual(names(text))
  })
})

describe('help in Chinese', () => {
  test('has translated headings and unchanged names', async () => {
    const {stdout} = await runCli(['partitions', 'list', '--help', '--lang', 'zh'])
    expect(stdout).toMatch(
      /^列出分区及其副本和状态。\n\n用法\n {2}\$ vearchctl partitions list\n\n示例\n.*\n选项\n {2}--db=NAME +仅/s,
    )
    expect((await runCli(['help', 'flags', '--lang', 'zh'])).stdout).toContain('目标选项')
    const root = await runCli(['--help'], {environment: {LANG: 'zh_CN.UTF-8'}})
    expect(root.stdout).toMatch(/^与 Vearch 兼容.*入门命令.*health +显示集群的总体/s)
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
