/** `setValue` writes one value into a configuration file and keeps the layout and the comments of the file. */
import {describe, expect, test} from 'vitest'
import {loadConfig} from '../../src/config/load.js'
import {requireConfig} from '../../src/config/loaded.js'
import {setValue} from '../../src/config/set-value.js'
import {configTemplate} from '../../src/config/template.js'
import {CodedError} from '../../src/errors/coded-error.js'

const file = `# our cluster
[global]
name = "vearch" # as in etcd
data = [
  "/a", # fast
  "/b",
]
signkey = 'secret'
skip_auth = false

[[masters]]
name = "m1"
address = "10.0.0.1"
[[masters]]
name = "m2"
address = "10.0.0.2"   # the second

[ps]
RPC_Port = 8081 # do not move
`

const changed = (key: string, value: string) => setValue(file, key, value, 'config.toml').text

describe('setValue', () => {
  test.each([
    ['global.name', 'prod', 'name = "vearch" #', 'name = "prod" #'],
    ['global.skip_auth', 'true', 'skip_auth = false', 'skip_auth = true'],
    ['ps.rpc_port', '8085', 'RPC_Port = 8081 #', 'RPC_Port = 8085 #'],
    ['masters[1].address', '10.0.0.9', '"10.0.0.2"   #', '"10.0.0.9"   #'],
    ['global.data', '["/c"]', '[\n  "/a", # fast\n  "/b",\n]', '["/c"]'],
    ['global.signkey', '"1234"', "'secret'", '"1234"'],
    ['global.signkey', '1234', "'secret'", '"1234"'],
    ['global.level', 'warn', '[global]\n', '[global]\nlevel = "warn"\n'],
    ['masters[0].api_port', '8900', '[[masters]]\nname = "m1"', '[[masters]]\napi_port = 8900\nname = "m1"'],
  ])('sets %s to %s and changes nothing else', (key, value, before, after) => {
    expect(changed(key, value)).toBe(file.replace(before, after))
  })

  test('adds a section that is not there yet', () => {
    const text = changed('router.port', '9001')
    expect(text).toBe(`${file}\n[router]\nport = 9001\n`)
    expect(requireConfig(loadConfig(text, 'config.toml')).router.port).toBe(9001)
  })

  test.each([
    ['ps.rpc_port', 'many', 'CONFIG_ERROR'],
    ['ps.rpc_port', '70000', 'CONFIG_ERROR'],
    ['ps.rpc_port', '0', 'CONFIG_ERROR'],
    ['masters[0].cluster_state', 'init', 'CONFIG_ERROR'],
    ['ps.rpc_port', '1\nname = 2', 'CONFIG_ERROR'],
    ['ps.rpc_port', '1 # one', 'CONFIG_ERROR'],
    ['ps.rpc_prt', '1', 'USAGE'],
    ['masters.address', 'a', 'USAGE'],
    ['masters[7].address', 'a', 'USAGE'],
    ['nothing', '1', 'USAGE'],
  ])('refuses to set %s to %j', (key, value, code) => {
    try {
      changed(key, value)
      expect.unreachable()
    } catch (thrown) {
      expect(thrown).toBeInstanceOf(CodedError)
      expect((thrown as CodedError).errorName).toBe(code)
    }
  })

  test.each([
    ['"8085"', 'write 8085 without quotes'],
    ['8898', 'choose another port'],
  ])('says what is wrong with %s as it was typed', (value, hint) => {
    expect(() => changed('ps.rpc_port', value)).toThrow(expect.objectContaining({hint}))
  })

  test('keeps the line ends of Windows', () => {
    const windows = file.replaceAll('\n', '\r\n')
    for (const key of ['global.log_file_num', 'router.port']) {
      expect(setValue(windows, key, '9', 'config.toml').text).not.toMatch(/[^\r]\n/)
    }
  })

  test('works on a file that has other errors', () => {
    const broken = file.replace('8081', '"many"').replace('skip_auth = false', 'skip_auth = 7')
    const {text} = setValue(broken, 'ps.rpc_port', '8081', 'config.toml')
    expect(loadConfig(text, 'config.toml').findings.filter(({severity}) => severity === 'error')).toHaveLength(1)
  })

  test('does not replace a wrong value by one with the same fault', () => {
    const unquoted = file.replace("'secret'", '1234')
    expect(setValue(unquoted, 'global.signkey', '5678', 'config.toml').after).toBe('"5678"')
    const withScheme = file.replace('skip_auth = false', 'allow_hosts = ["http://a"]')
    expect(() => setValue(withScheme, 'global.allow_hosts', '["http://b"]', 'config.toml')).toThrow('without http://')
  })
})

test('setValue refuses a text that is not TOML and gives the reason', () => {
  expect(() => setValue('[global', 'ps.rpc_port', '1', 'config.toml')).toThrow('invalid TOML')
})

describe('the configuration template', () => {
  test.each(['master', 'router', 'ps', null] as const)('for role %s is valid once it is filled in', (role) => {
    const text = configTemplate(role)
    const filled = text
      .replace(/^name = "".*$/m, 'name = "vearch"')
      .replace(/^data = \[\].*$/m, 'data = ["/data"]')
      .replace(/^signkey = "".*$/m, 'signkey = "x"')
      .replace(/^name = "".*$/m, 'name = "m1"')
      .replace(/^address = "".*$/m, 'address = "10.0.0.1"')
    const {findings} = loadConfig(filled, 'config.toml')
    expect(findings.filter(({severity}) => severity === 'error')).toEqual([])
  })
})

test.each(['ps.rpc_port = 8085', 'ps = {rpc_port = 8085}'])(
  'a key is not added to %s, and the error says why',
  (line) => {
    expect(() => setValue(`${line}\n[global]\nname = "a"\n`, 'ps.private', 'true', 'c.toml')).toThrow(
      'ps is written without a header',
    )
  },
)
