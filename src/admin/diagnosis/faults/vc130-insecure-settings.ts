import {lintConfig} from '../../../config/lint.js'
import type {LoadedConfig} from '../../../config/loaded.js'
import {isLoopback} from '../../../config/ports.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {doctorCheck, evidence, type Found} from '../finding.js'

const say = texts({
  VC130: 'this default password is publicly known; with it, anyone can register servers',
  'VC130.skipAuth': 'authentication is off: anyone who can reach a master can register servers',
  'VC130.plainHttp':
    '[tls] is set without http = true: passwords and documents travel to masters and routers as plain text',
  'VC130.plainOpenHttp': '[tls] is set without http = true: documents travel to and from routers as plain text',
})

const securityKeys: ReadonlySet<string> = new Set(['global.skip_auth', 'global.signkey', 'global.second_signkey'])

export const vc130 = doctorCheck({
  code: 'VC130',
  group: 'configuration',
  severity: 'warning',
  title: 'insecure settings',
  explanation:
    'The configuration files that Vearch ships set signkey to "secret", which is also the password of root, and its masters let any server register. Set your own signkey before the first start, or later as "The signkey" in docs/accounts.md says: root keeps the old one as its password until that is changed too. Block access to the masters from outside. A [tls] table encrypts HTTP, which carries passwords and the signkey, only with http = true; set it in the files of all nodes, and give clients https addresses.',
  needs: ['config'],
  restsOnAnswers: true,
  *check({config}) {
    if (!config.answered) return
    const {path} = config.value
    for (const {key, line} of lintConfig(config.value)) {
      if (!securityKeys.has(key)) continue
      yield {
        subject: {kind: 'config', name: key},
        message: key === 'global.skip_auth' ? say('VC130.skipAuth') : say('VC130'),
        evidence: [evidence({from: 'config', path, line}, {key})],
        next: shellCommand`vearchctl config lint ${path}`,
      }
    }
    yield* plainHttp(config.value)
  },
})

function* plainHttp({config, path}: LoadedConfig): Iterable<Found> {
  if (config === null || config.tls === null || config.tls.http) return
  const key = 'tls.http'
  const isOnNetwork = config.masters.some(({address}) => !isLoopback(address))
  yield {
    severity: isOnNetwork ? 'warning' : 'note',
    subject: {kind: 'config', name: key},
    message: config.global.skip_auth ? say('VC130.plainOpenHttp') : say('VC130.plainHttp'),
    evidence: [evidence({from: 'config', path, line: null}, {key})],
    next: shellCommand`vearchctl explain ${key}`,
  }
}
