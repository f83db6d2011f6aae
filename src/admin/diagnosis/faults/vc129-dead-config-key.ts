import {shellCommand} from '../../../entity/shell-word.js'
import {texts} from '../../messages/message.js'
import {doctorCheck, evidence} from '../finding.js'

const say = texts({VC129: '{text}; {hint}'})

export const vc129 = doctorCheck({
  code: 'VC129',
  group: 'configuration',
  severity: 'warning',
  title: 'setting has no effect',
  explanation:
    'Vearch silently ignores keys that it does not know, so a mistyped or outdated setting has no effect. The configuration files that Vearch ships contain some.',
  needs: ['config'],
  restsOnAnswers: true,
  check({config}) {
    if (!config.answered) return []
    const {path, findings} = config.value
    return findings.map(({severity, key, line, text, hint}) => ({
      severity: severity === 'error' ? 'critical' : severity,
      subject: {kind: 'config', name: key === '' ? path : key},
      // `text` and `hint` come from the parser of the configuration file.
      message: say('VC129', {text: String(text), hint: String(hint)}),
      evidence: [evidence({from: 'config', path, line}, {key})],
      next: shellCommand`vearchctl config lint ${path}`,
    }))
  },
})
