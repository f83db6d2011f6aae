import {lintConfig} from '../../../config/lint.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {doctorCheck} from '../check.js'
import {evidence} from '../finding.js'

const say = texts({
  VC130: 'this default password is publicly known; with it, anyone can register servers',
  'VC130.skipAuth': 'authentication is off: anyone who can reach a master can register servers',
})

const securityKeys: ReadonlySet<string> = new Set(['global.skip_auth', 'global.signkey'])

export const vc130 = doctorCheck({
  code: 'VC130',
  group: 'configuration',
  severity: 'warning',
  title: 'insecure settings',
  explanation:
    'The configuration files that Vearch ships set signkey to "secret", which is also the password of root, and its masters let any server register. Set your own signkey before the first start, and block access to the masters from outside.',
  needs: ['config'],
  restsOnAnswers: true,
  check({config}) {
    if (!config.answered) return []
    const {path} = config.value
    return lintConfig(config.value)
      .filter(({key}) => securityKeys.has(key))
      .map(({key, line}) => ({
        subject: {kind: 'config', name: key},
        message: key === 'global.skip_auth' ? say('VC130.skipAuth') : say('VC130'),
        evidence: [evidence({from: 'config', path, line}, {key})],
        next: shellCommand`vearchctl config lint ${path}`,
      }))
  },
})
