import * as fc from 'fast-check'
import {expect, test} from 'vitest'
import {yamlText} from '../../src/cli/output/yaml-text.js'
import {stringifyJson} from '../../src/entity/json.js'
import {anyJson} from '../harness/json-values.js'
import {property} from '../harness/property.js'

test.each<[string, unknown, string]>([
  [
    'a list of rows',
    [{id: 1, at: 5n, tags: ['a', 'b'], none: [], sub: {x: null}}],
    '- id: 1\n  at: 5\n  tags:\n    - a\n    - b\n  none: []\n  sub:\n    x: null\n',
  ],
  ['lists of lists', [[1, 2], []], '- - 1\n  - 2\n- []\n'],
  ['an empty list', [], '[]\n'],
  ['no functions, as JSON', {code: 'VC101', check: () => []}, 'code: VC101\n'],
  [
    'strings that YAML would read as another type',
    ['yes', 'null', '1', '', ' a', 'a: b', '- x', '#', '{', "it's"],
    '- "yes"\n- "null"\n- "1"\n- ""\n- " a"\n- "a: b"\n- "- x"\n- "#"\n- "{"\n- "it\'s"\n',
  ],
  ['plain words', ['ok', 'not ready', '数据库', '/vearch/id/1'], '- ok\n- not ready\n- 数据库\n- /vearch/id/1\n'],
  ['a text with line breaks', {text: 'a\nb'}, 'text: "a\\nb"\n'],
  [
    'control characters and Unicode line ends',
    ['\u009b2J', '\u007f', '\u2028', '\u0085'],
    '- "\\u009b2J"\n- "\\u007f"\n- "\\u2028"\n- "\\u0085"\n',
  ],
  ['keys with special characters', {'a b:': 1}, '"a b:": 1\n'],
])('yamlText writes %s', (_, value, text) => {
  expect(yamlText(value)).toBe(text)
})

property('different values have different YAML texts', [anyJson, anyJson], (a, b) => {
  expect(yamlText(a) === yamlText(b)).toBe(stringifyJson(a) === stringifyJson(b))
})

property(
  'the YAML text of a string has no line breaks or control characters',
  [fc.string({unit: 'binary'})],
  (text) => {
    expect(yamlText({text})).toMatch(/^text: [^\p{Cc}\p{Zl}\p{Zp}]*\n$/u)
  },
)
