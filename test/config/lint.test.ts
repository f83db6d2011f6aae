import {expect, test} from 'vitest'
import {embeddedConfig} from '../../src/config/embedded.js'
import {lintConfig} from '../../src/config/lint.js'
import {loadConfig} from '../../src/config/load.js'

const valid = {
  global: 'name = "c"\ndata = ["/d"]\nlog = "/l"\nsignkey = "long and secret"',
  masters: ['10.0.0.1', '10.0.0.2', '10.0.0.3'],
  router: '',
  ps: '',
}

function keys(parts: Partial<typeof valid>): string[] {
  const {global, masters, router, ps} = {...valid, ...parts}
  const entries = masters.map((address) => `[[masters]]\naddress = "${address}"`).join('\n')
  const loaded = loadConfig(`[global]\n${global}\n${entries}\n[router]\n${router}\n[ps]\n${ps}\n`, 'f')
  expect(loaded.config).not.toBeNull()
  return lintConfig(loaded).map(({severity, line, key}) => `${severity} ${line} ${key}`)
}

test.each<[string, Partial<typeof valid>, string[]]>([
  ['a valid file', {}, []],
  ['a master with an IPv6 address', {masters: ['10.0.0.1', 'fd00::2', '10.0.0.3']}, ['warning 9 masters[1].address']],
  [
    'authentication that is switched off',
    {global: `${valid.global}\nskip_auth = true`},
    ['warning 6 global.skip_auth'],
  ],
  [
    'no authentication at an address that only begins like loopback',
    {global: `${valid.global}\nskip_auth = true`, masters: ['127.example.com']},
    ['warning 6 global.skip_auth', 'note null masters'],
  ],
  [
    'a signkey that the documentation uses as an example',
    {global: valid.global.replace('long and secret', 'secret')},
    ['warning 5 global.signkey'],
  ],
  [
    'such a second signkey',
    {global: `${valid.global}\nsecond_signkey = "secret"`},
    ['warning 6 global.second_signkey'],
  ],
  ['a relative data directory', {global: valid.global.replace('/d', './d')}, ['warning 3 global.data']],
  ['a data directory under /tmp', {global: valid.global.replace('/d', '/tmp/d')}, ['warning 3 global.data']],
  ['a single master', {masters: ['10.0.0.1']}, ['note null masters']],
  ['two masters', {masters: ['10.0.0.1', '10.0.0.2']}, ['warning null masters']],
  [
    'a loopback address among several masters',
    {masters: ['127.0.0.1', '10.0.0.2', '10.0.0.3']},
    ['warning null masters'],
  ],
  ['a timeout in milliseconds where seconds are expected', {ps: 'rpc_timeout = 10000'}, ['warning 15 ps.rpc_timeout']],
  [
    'a timeout in seconds where milliseconds are expected',
    {router: 'rpc_timeout = 10'},
    ['warning 13 router.rpc_timeout'],
  ],
  ['traces for a collector', {ps: '[tracer]\nhost = "10.0.0.9:4318"'}, []],
  ['traces with a password in the address', {ps: '[tracer]\nhost = "http://u:p@c"'}, ['warning 16 tracer.host']],
  ['traces without a collector', {ps: '[tracer]'}, ['warning null tracer.host']],
  ['traces for no address', {ps: '[tracer]\nhost = "two words"'}, ['warning 16 tracer.host']],
  [
    'a share of traces in percent',
    {ps: '[tracer]\nhost = "c"\nsample_type = "probabilistic"\nsample_param = 5'},
    ['warning 18 tracer.sample_param'],
  ],
  [
    'a lease that is shorter than an election',
    {ps: 'heartbeat_interval = 1000'},
    ['warning null ps.ps_heartbeat_timeout'],
  ],
  [
    'a resource limit above 0.95',
    {global: `${valid.global}\nresource_limit_rate = 0.99`},
    ['warning 6 global.resource_limit_rate'],
  ],
  [
    'a share of disk space that is reached soon',
    {global: `${valid.global}\nresource_limit_rate = 0.3`},
    ['warning 6 global.resource_limit_rate'],
  ],
  [
    'a relative path to a TLS key',
    {ps: '[tls]\ncert_file = "/c"\nkey_file = "k"\nca_file = "/a"'},
    ['warning 17 tls.key_file'],
  ],
  [
    'TLS without a check of the host name',
    {ps: '[tls]\ncert_file = "/c"\nkey_file = "/k"\nca_file = "/a"\nverify_host = false'},
    ['note 19 tls.verify_host'],
  ],
  ['a debug log level', {global: `${valid.global}\nlevel = "debug"`}, ['note 6 global.level']],
])('lintConfig returns the expected findings for %s', (_, parts, expected) => {
  expect(keys(parts)).toEqual(expected)
})

test('the embedded default configuration gets findings for its relative directories and its single master only', () => {
  expect(lintConfig(embeddedConfig()).map(({key}) => key)).toEqual(['global.data', 'global.log', 'masters'])
})
