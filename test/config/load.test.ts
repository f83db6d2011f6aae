import * as fc from 'fast-check'
import {describe, expect, test} from 'vitest'
import {embeddedConfig, embeddedToml} from '../../src/config/embedded.js'
import {loadConfig} from '../../src/config/load.js'
import {describeFinding, requireConfig} from '../../src/config/loaded.js'
import {property} from '../harness/property.js'
import {shippedToml} from './shipped-file.js'

const lines = (text: string) =>
  loadConfig(text, 'f.toml').findings.map((finding) => `${finding.severity} ${describeFinding(finding)}`)

/** A valid file, with more lines at the end of its tables. */
function file({global = '', masters = '', router = '', ps = '', rest = ''} = {}): string {
  return `[global]
name = "c"
data = ["/d"]
log = "/l"
signkey = "k"
${global}
[[masters]]
name = "m1"
address = "10.0.0.1"
${masters}
[router]
${router}
[ps]
${ps}
${rest}`
}

describe('a configuration file as Vearch ships it', () => {
  const loaded = loadConfig(shippedToml, 'config.toml')

  test('loads without changes', () => {
    expect(loaded.config).toMatchObject({
      global: {name: 'vearch', level: 'DEBUG', signkey: 'vearch', skip_auth: true, resource_limit_rate: 0.9},
      etcd: null,
      masters: [
        {name: 'master1', address: 'ip1', api_port: 8817, etcd_peer_port: 2390, etcd_client_port: 2370},
        {name: 'master2', address: 'ip2', api_port: 8817, etcd_peer_port: 2390, etcd_client_port: 2370},
        {name: 'master3', address: 'ip3', api_port: 8817, etcd_peer_port: 2390, etcd_client_port: 2370},
      ],
      router: {port: 9001, rpc_timeout: 10_000, concurrent_num: 2000},
      ps: {rpc_port: 8081, heartbeat_interval: 500, raft_retain_logs: 10_000, raft_snap_concurrency: 1},
    })
  })

  test('has notes, and a warning about the interval that Vearch does not use', () => {
    expect(loaded.findings.map(({severity, key, line}) => `${severity} ${line} ${key}`)).toEqual([
      'note 13 masters[0].etcd_port',
      'note 16 masters[0].skip_auth',
      'note 21 masters[1].etcd_port',
      'note 24 masters[1].skip_auth',
      'note 29 masters[2].etcd_port',
      'note 32 masters[2].skip_auth',
      'note 37 router.skip_auth',
      'warning 44 ps.heartbeat-interval',
    ])
  })

  test('gives the origin of each value', () => {
    const origin = (key: string) => loaded.values.find((value) => value.key === key)?.origin
    expect(origin('ps.raft_retain_logs')).toEqual({from: 'file', line: 45})
    expect(origin('masters[1].address')).toEqual({from: 'file', line: 19})
    expect(origin('ps.concurrent_num')).toMatchObject({from: 'default'})
  })
})

describe('the embedded default configuration', () => {
  test('is valid and has no findings', () => {
    const {config, findings} = embeddedConfig('/somewhere "else"')
    expect(findings).toEqual([])
    expect(config).toMatchObject({
      global: {name: 'vearch', data: ['/somewhere "else"/data'], log: '/somewhere "else"/logs', skip_auth: true},
      masters: [{address: '127.0.0.1', api_port: 8817, etcd_client_port: 2370, etcd_peer_port: 2390}],
      router: {port: 9001},
      ps: {rpc_port: 8081, raft_heartbeat_port: 8898, raft_replicate_port: 8899},
    })
    expect(loadConfig(embeddedToml('x'), 'x').findings).toEqual([])
  })
})

describe('errors in a configuration file', () => {
  test('are reported together, in the order of the lines', () => {
    const text = `[global]
name = "a/b"
data = []
level = "loud"
[[masters]]
api_port = -1
[[masters]]
address = "http://10.0.0.1"
[router]
port = "9001"
[ps]
rpc_port = 70000
`
    expect(lines(text).map((line) => line.split(';')[0])).toEqual([
      'error line 1: global.signkey: missing or empty',
      'error line 2: global.name: must be a name without control characters or slashes inside, not "a/b"',
      'error line 3: global.data: must be a list of at least one string, without empty ones, not a list',
      'error line 4: global.level: must be one of TRACE, DEBUG, INFO, WARN, ERROR, PANIC, FATAL, not "loud"',
      'error line 5: masters[0].address: missing',
      'error line 6: masters[0].api_port: must be a port from 1 to 65535, not -1',
      'error line 8: masters[1].address: must be an IP address or a host name, without http://, not "http://10.0.0.1"',
      'error line 10: router.port: must be a port from 1 to 65535, not "9001"',
      'error line 12: ps.rpc_port: must be a port from 1 to 65535, not 70000',
    ])
  })

  test('are combined into one exception that lists them all', () => {
    const loaded = loadConfig('[global]\nname = "c"\n', 'f.toml')
    expect(() => requireConfig(loaded)).toThrow(
      /f\.toml has 3 errors:\n {2}masters: missing.*\n {2}line 1: global\.data: missing/s,
    )
  })

  test.each([
    [
      'are reported for a file without tables',
      '',
      'error global.name: missing; add it; its meaning: the cluster’s name',
    ],
    [
      'are reported for a file without masters',
      '[global]\nname="c"\ndata=["/d"]\nskip_auth=true',
      'error masters: missing',
    ],
    [
      'are reported for masters in single brackets',
      '[masters]\nname="m"',
      'error line 1: masters: must be a list of tables; write [[masters]]',
    ],
    [
      'are reported for a value where a table is expected',
      'ps = 3',
      'error line 1: ps: must be a table; write [ps] on a line of its own',
    ],
    ['are reported for a file that is not TOML', '[global]\nname = ', 'error line 2: invalid TOML:'],
    [
      'are reported for a key that is set twice',
      '[global]\nname = "a"\nname = "b"',
      "error line 3: invalid TOML: Can't redefine existing key",
    ],
    [
      'are reported for a float where an integer is expected',
      file({ps: 'concurrent_num = 1.5'}),
      'error line 14: ps.concurrent_num: must be an integer',
    ],
    [
      'are reported for a date where a port is expected',
      file({ps: 'rpc_port = 2024-01-01'}),
      'error line 14: ps.rpc_port: must be a port',
    ],
    [
      'are reported for an infinite rate',
      file({global: 'resource_limit_rate = inf'}),
      'error line 6: global.resource_limit_rate: must be a number',
    ],
    [
      'are reported for an empty data directory',
      file().replace('["/d"]', '["/d", ""]'),
      'error line 3: global.data: must be a list of at least one string',
    ],
    [
      'are reported for two masters of the same name',
      file({masters: '[[masters]]\nname = "m1"\naddress = "10.0.0.2"'}),
      'error line 11: masters[1].name: "m1" is already the name of masters[0]',
    ],
    [
      'are reported for a master that has the name which another one derives',
      file({masters: '[[masters]]\naddress = "10.0.0.2"\n[[masters]]\nname = "m2"\naddress = "10.0.0.3"'}),
      'error line 13: masters[2].name: "m2" is already the name of masters[1]',
    ],
    [
      'are reported for a self-managed etcd without an address',
      file({global: 'self_manage_etcd = true'}),
      'error etcd.address: missing, but needed for self_manage_etcd = true',
    ],
    [
      'are reported for etcd authentication without a user name',
      file({global: 'support_etcd_auth = true\nself_manage_etcd = true', rest: '[etcd]\naddress = ["a"]'}),
      'error line 16: etcd.user_name: missing, but needed for support_etcd_auth = true',
    ],
    [
      'are reported for a key that is set twice in different case',
      file({ps: 'RPC_port = 1000\nrpc_port = 1001'}),
      'error line 14: ps.rpc_port: defined twice',
    ],
    [
      'are reported for a table that is defined twice in different case',
      file({rest: '[PS]\nrpc_port = 1'}),
      'error line 13: PS: defined twice',
    ],
  ])('%s', (_, text, expected) => {
    expect(lines(text).join('\n')).toContain(expected)
    expect(loadConfig(text, 'f').config).toBeNull()
  })

  test('do not repeat the value of a secret', () => {
    expect(lines(file().replace('"k"', '["hunter2"]')).join()).not.toContain('hunter2')
  })

  test.each([
    {rest: '[tracer]\nheaders = "Authorization: Bearer hunter2"'},
    {global: 'second_signkey = "hunter2"\nsecond-signkey = "other"'},
  ])('do not repeat a secret in the advice for %j', (more) => {
    expect(lines(file(more))).toHaveLength(1)
    expect(lines(file(more)).join()).not.toContain('hunter2')
  })
})

test.each([
  ['https://user:pass/word@collector:4318/v1', 'https://***@collector:4318/v1'],
  ['https://collector:4318/team@shop', 'https://collector:4318/team@shop'],
])('tracer.host %s is kept as %s', (host, kept) => {
  expect(loadConfig(file({rest: `[tracer]\nhost = "${host}"`}), 'f').config?.tracer?.host).toBe(kept)
})

describe('port conflicts', () => {
  test.each([
    [
      'are reported between two ports of one role',
      {ps: 'rpc_port = 8000\nraft_heartbeat_port = 8000'},
      [
        'error line 15: ps.raft_heartbeat_port: port 8000 is already used by ps.rpc_port (line 14); choose another port',
      ],
    ],
    [
      'are reported between a port of a role and another port that has its default value',
      {ps: 'rpc_port = 8898'},
      [
        'error line 14: ps.rpc_port: port 8898 is already used by ps.raft_heartbeat_port (its default); choose another port',
      ],
    ],
    [
      'are reported between the ports of two roles',
      {router: 'port = 7000', ps: 'rpc_port = 7000'},
      [
        'warning line 14: ps.rpc_port: port 7000 is already used by router.port (line 12); choose another port if both run on one machine',
      ],
    ],
    [
      'are reported between a master port and the default port of the router',
      {masters: 'api_port = 9001'},
      [
        'warning line 10: masters[0].api_port: port 9001 is already used by router.port (its default); choose another port if both run on one machine',
      ],
    ],
    [
      'are reported between two masters at the same address',
      {masters: '[[masters]]\nname="m2"\naddress="10.0.0.1"\netcd_peer_port = 2\netcd_client_port = 3'},
      [
        'error masters[1].api_port: port 8817 is already used by masters[0].api_port (its default); choose another port',
      ],
    ],
    [
      'are not reported between monitor ports of two roles, which share them in one process',
      {router: 'monitor_port = 7000', ps: 'monitor_port = 7000'},
      [],
    ],
    [
      'between profiling ports of two roles are a warning only',
      {router: 'pprof_port = 7000', ps: 'pprof_port = 7000'},
      [
        'warning line 14: ps.pprof_port: port 7000 is already used by router.pprof_port (line 12); choose another port if both run on one machine',
      ],
    ],
    [
      'are not reported between two masters at different addresses',
      {masters: '[[masters]]\nname="m2"\naddress="10.0.0.2"'},
      [],
    ],
    ['are not reported for listeners that are switched off', {router: 'pprof_port = 0\nrpc_port = 0'}, []],
    ['are not reported for an external etcd', {rest: '[etcd]\naddress=["a"]\netcd_client_port = 2370'}, []],
  ])('%s', (_, parts, expected) => {
    expect(
      lines(file(parts)).map((line) =>
        line.replace('line 8: masters[1]', 'masters[1]').replace(/line \d+: masters\[1\]/, 'masters[1]'),
      ),
    ).toEqual(expected)
  })

  test('between roles are errors if the whole cluster is on loopback', () => {
    const text = file({router: 'port = 7000', ps: 'rpc_port = 7000'}).replace('10.0.0.1', '127.0.0.1')
    expect(lines(text)).toEqual([
      'error line 14: ps.rpc_port: port 7000 is already used by router.port (line 12); choose another port',
    ])
  })

  test('are not reported for several masters on one host if each has its own ports', () => {
    const second = '[[masters]]\nname="m2"\naddress="10.0.0.1"\napi_port=1\netcd_peer_port=2\netcd_client_port=3'
    expect(loadConfig(file({masters: second}), 'f').config?.masters).toHaveLength(2)
  })
})

describe('files that Vearch starts with', () => {
  test.each<[string, string, Record<string, unknown>, string[]]>([
    [
      'an unknown cluster_state',
      file({masters: 'cluster_state = "init"'}),
      {'masters[0].cluster_state': 'new'},
      ['warning line 10: masters[0].cluster_state: must be one of new, existing, not "init", so "new" is used'],
    ],
    ['a cluster name with a space', file().replace('"c"', '"my cluster"'), {'global.name': 'my cluster'}, []],
    [
      'the largest number of 64 bits',
      file({ps: 'raft_retain_logs = 9223372036854775807'}),
      {'ps.raft_retain_logs': Number.MAX_SAFE_INTEGER},
      [],
    ],
    [
      'an unused etcd with port 0',
      file({rest: '[etcd]\netcd_client_port = 0'}),
      {'etcd.etcd_client_port': 2379},
      ['note line 16: etcd.etcd_client_port: must be a port from 1 to 65535, not 0, so 2379 is used'],
    ],
    [
      'port 0, which Vearch writes for roles that the file does not describe',
      file({ps: 'rpc_port = 0'}),
      {'ps.rpc_port': 8081},
      ['warning line 14: ps.rpc_port: must be a port from 1 to 65535, not 0, so 8081 is used'],
    ],
    [
      'an interval beyond the bounds',
      file({ps: 'heartbeat_interval = 100000'}),
      {'ps.heartbeat_interval': 60_000},
      [
        'warning line 14: ps.heartbeat_interval: must be an integer from 10 to 60000 (0 or less selects the default), not 100000, so 60000 is used',
      ],
    ],
    [
      'a rate above 1',
      file({global: 'resource_limit_rate = 1.5'}),
      {'global.resource_limit_rate': 1},
      ['warning line 6: global.resource_limit_rate: must be a number above 0 and up to 1, not 1.5, so 1 is used'],
    ],
    [
      'an unknown strategy',
      file({ps: 'replica_anti_affinity_strategy = 4'}),
      {'ps.replica_anti_affinity_strategy': 0},
      ['warning line 14: ps.replica_anti_affinity_strategy: must be one of 0, 1, 2, 3, not 4, so 0 is used'],
    ],
    [
      'the field that Vearch adds to the masters when it writes the file anew',
      file({masters: 'Self = true'}),
      {},
      ['note line 10: masters[0].Self: ignored'],
    ],
  ])('load with %s', (_, text, values, findings) => {
    const loaded = loadConfig(text, 'f')
    expect(loaded.config).not.toBeNull()
    const inForce = Object.fromEntries(loaded.values.map(({key, value}) => [key, value]))
    expect(inForce).toMatchObject(values)
    expect(lines(text).map((line) => line.split(';')[0])).toEqual(findings)
  })

  test('have errors if nobody should write them anew', () => {
    const severities = loadConfig(file({masters: 'cluster_state = "init"'}), 'f', {isStrict: true}).findings
    expect(severities.map(({severity}) => severity)).toEqual(['error'])
  })
})

describe('files as people save them', () => {
  const hints = (text: string) =>
    loadConfig(text, 'f').findings.map(({severity, text, hint}) => `${severity}: ${text}; ${hint}`)
  const notToml = (cause: string) => `error: invalid TOML: ${cause}`

  test.each([
    ['a port in quotes', file({ps: 'rpc_port = "8817"'}), /not "8817"; write 8817 without quotes$/],
    ['true in quotes', file({global: 'skip_auth = "True"'}), /; write true without quotes$/],
    ['a number for a text', file().replace('"c"', '7'), /; write "7"$/],
    ['one directory without brackets', file().replace('["/d"]', '"/d, /e"'), /; write \["\/d","\/e"\]$/],
  ])('get a hint how to write %s', (_, text, expected) => {
    expect(hints(text)).toEqual([expect.stringMatching(expected)])
  })

  test.each([
    ['a code fence', `\`\`\`toml\n${file()}\`\`\`\n`, notToml('this line marks code in Markdown; delete such lines')],
    [
      'a no-break space',
      file({ps: 'rpc_port =\u00a08817'}),
      notToml('a no-break space (U+00A0); write an ordinary space'),
    ],
    [
      'indentation by no-break spaces',
      file({ps: '\u00a0\u00a0rpc_port = 1'}),
      notToml('a no-break space (U+00A0); write an ordinary space'),
    ],
    [
      'a full-width space',
      file({ps: '\u3000rpc_port = 1'}),
      notToml('an unusual space (U+3000); write an ordinary space'),
    ],
    ['a zero-width space', file({ps: 'rpc_port =\u200b1'}), notToml('an invisible character (U+200B); delete it')],
    ['smart quotes', file().replace('"c"', '“c”'), notToml('the typographic quotation mark “; write "')],
    ['a smart closing quote', file().replace('"c"', '"c”'), notToml('the typographic quotation mark ”; write "')],
    [
      'a smart quote in a list',
      file().replace('["/d"]', '["/d”, "/e"]'),
      notToml('the typographic quotation mark ”; write "'),
    ],
    ['a full-width comma', file().replace('["/d"]', '["/d"，"/e"]'), notToml('the full-width character ，; write ,')],
    ['a colon', file({ps: 'rpc_port: 1'}), notToml('a colon behind the name; write NAME = VALUE')],
    ['a text without quotes', file().replace('"c"', 'prod'), notToml('a text without quotes; write it in quotes: "…"')],
    ['True', file({global: 'skip_auth = True'}), notToml('capitals in true or false; write true or false')],
    [
      'a Windows path',
      file().replace('"/d"', '"C:\\data"'),
      notToml('a backslash in double quotes; write \\\\ for a backslash, or use single quotes'),
    ],
  ])('get an error that names %s', (_, text, expected) => {
    expect(hints(text)).toEqual([expected])
  })

  test.each([
    ['a no-break space', '/d\u00a0', 'warning: contains a no-break space (U+00A0); write an ordinary space'],
    ['a space at its end', '/d ', 'warning: begins or ends with a space, which is part of the value; remove the space'],
  ])('get a warning about a directory with %s', (_, directory, expected) => {
    expect(hints(file().replace('/d', directory))).toEqual([expected])
  })

  test('do not load with letters that were lost, because the data would be in another directory', () => {
    const text = file().replace('/d', '/\ufffd\ufffd')
    expect(hints(text)).toEqual([expect.stringMatching(/^error: contains \ufffd.* save the file as UTF-8$/)])
    expect(loadConfig(text, 'f').config).toBeNull()
  })

  test('load with tabs and with any line ends', () => {
    const text = file({ps: '\trpc_port\t=\t9\t# tabs'})
    for (const end of ['\r\n', '\r']) {
      const {config, findings} = loadConfig(text.replaceAll('\n', end), 'f')
      expect([config?.ps.rpc_port, findings]).toEqual([9, []])
    }
  })
})

describe('old and wrong spellings', () => {
  test.each([
    [
      'keys and tables are accepted in any case',
      '[GLOBAL]\nName="c"\ndata=["/d"]\nSIGNKEY="k"\n[[Masters]]\naddress="a"',
      [],
    ],
    [
      'a warning suggests the right name for a mistyped key',
      file({ps: 'raft_retain_log = 5'}),
      ['warning line 14: ps.raft_retain_log: unknown name, ignored; did you mean raft_retain_logs?'],
    ],
    [
      'a warning suggests the right name for a mistyped table',
      file({rest: '[rooter]\nport = 1'}),
      ['warning line 15: rooter: unknown name, ignored; did you mean router?'],
    ],
    [
      'a warning names the right table for a key in the wrong one',
      file({router: 'raft_snap_concurrency = 5'}),
      ['warning line 12: router.raft_snap_concurrency: unknown name, ignored; move it to [ps]'],
    ],
    [
      'a warning says that an unknown key has no effect',
      file({ps: 'blorp = 5'}),
      ['warning line 14: ps.blorp: unknown name, ignored; remove it'],
    ],
    [
      'a note says that merge_router has no effect',
      file({router: 'merge_router = true'}),
      ['note line 12: router.merge_router: ignored; no release of Vearch has used it; you can remove it'],
    ],
    [
      'a warning says that Vearch ignores a key with a dash, and which value is in force',
      file({ps: 'heartbeat-interval = 200'}),
      [
        'warning line 14: ps.heartbeat-interval: ignored because of the dash, as in Vearch; heartbeat_interval is 500; to use this value, write heartbeat_interval',
      ],
    ],
    [
      'a warning says the same of any key with a dash',
      file({global: 'resource-name = "fast"'}),
      [
        'warning line 6: global.resource-name: ignored because of the dash, as in Vearch; resource_name is "default"; to use this value, write resource_name',
      ],
    ],
    [
      'a note is enough if the value with the dash is in force',
      file({ps: 'heartbeat-interval = 500'}),
      [
        'note line 14: ps.heartbeat-interval: ignored because of the dash, as in Vearch; heartbeat_interval is 500; you can remove it',
      ],
    ],
    [
      'a warning says that skip_auth has an effect in [global] only',
      file({router: 'skip_auth = true'}),
      [
        'warning line 12: router.skip_auth: ignored here, because skip_auth is only read from [global]; to use this value, move it to [global]',
      ],
    ],
  ])('%s', (_, text, expected) => {
    expect(lines(text)).toEqual(expected)
    expect(loadConfig(text, 'f').config).not.toBeNull()
  })

  test('a key with a dash has no effect, as in Vearch', () => {
    const interval = (ps: string) => loadConfig(file({ps}), 'f').config?.ps.heartbeat_interval
    expect(interval('heartbeat-interval = 100')).toBe(500)
    expect(interval('heartbeat-interval = 100\nheartbeat_interval = 300')).toBe(300)
    expect(interval('heartbeat_interval = 0')).toBe(500)
  })

  test('a signkey in another table is used if [global] has none', () => {
    const text = file({router: 'signkey = "elsewhere"'})
    expect(loadConfig(text, 'f').config?.global.signkey).toBe('k')
    const misplaced = loadConfig(text.replace('signkey = "k"\n', ''), 'f')
    expect(misplaced.config?.global.signkey).toBe('elsewhere')
    expect(misplaced.values.find(({key}) => key === 'global.signkey')?.origin).toMatchObject({from: 'derived'})
  })

  test('a byte order mark, CRLF line ends and comments in any language are accepted', () => {
    const text = `\uFEFF${file({ps: 'rpc_port = 9 # 端口'}).replaceAll('\n', '\r\n')}`
    const {config, values, findings} = loadConfig(text, 'f')
    expect([config?.ps.rpc_port, findings]).toEqual([9, []])
    expect(values.find(({key}) => key === 'ps.rpc_port')?.origin).toEqual({from: 'file', line: 14})
  })
})

describe('for any text, the loader returns a configuration or an error', () => {
  const key = fc.constantFrom(
    'global',
    'masters',
    'ps',
    'router',
    'etcd',
    'tracer',
    'name',
    'data',
    'rpc_port',
    'skip_auth',
    'signkey',
    'port',
    '__proto__',
    'constructor',
    'toString',
    'heartbeat-interval',
    '"q.\\"x"',
  )
  const value = fc.oneof(
    fc.constantFrom(
      '1',
      '-1',
      '1.5',
      'nan',
      '"x"',
      "'''a\nb'''",
      '"""\n[ps]\n"""',
      'true',
      '[]',
      '[[1],[2]]',
      '[{a=1},{b={c=2}}]',
      '{name="x", data=["y"]}',
      '2024-01-01',
      '99999999999999999999',
    ),
    fc.string({maxLength: 20}),
  )
  const line = fc.oneof(
    key.map((name) => `[${name}]`),
    key.map((name) => `[[${name}]]`),
    fc.tuple(key, key, value).map(([a, b, v]) => `${a}.${b} = ${v} # [x]`),
    fc.tuple(key, value).map(([name, v]) => `${name} = ${v}`),
    fc.string({maxLength: 30}),
  )

  property('for random lines', [fc.array(line, {maxLength: 12})], (all) => {
    const {config, findings} = loadConfig(all.join('\n'), 'f')
    expect(config === null).toBe(findings.some(({severity}) => severity === 'error'))
    for (const finding of findings) expect(finding.line ?? 1).toBeLessThanOrEqual(all.join('\n').split('\n').length)
  })

  test.each(['constructor', '__proto__', 'toString'])('for a key that every JavaScript object has: %s', (name) => {
    const {findings} = loadConfig(`${name} = 1\nps.${name} = 1`, 'f')
    const unknown = findings.filter(({text}) => String(text) === 'unknown name, ignored')
    expect(unknown.map(({key}) => key)).toEqual([name, `ps.${name}`])
    expect(loadConfig(`[ps]\nrpc_port.${name} = 1`, 'f').config).toBeNull()
  })

  property(
    'for a valid file with a random change',
    [fc.nat(shippedToml.length), fc.nat(20), fc.string({maxLength: 5})],
    (at, length, put) => {
      const {config, findings} = loadConfig(shippedToml.slice(0, at) + put + shippedToml.slice(at + length), 'f')
      expect(config === null).toBe(findings.some(({severity}) => severity === 'error'))
    },
  )
})
