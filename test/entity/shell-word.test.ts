import {execFileSync} from 'node:child_process'
import {expect, test} from 'vitest'
import {shellCommand, shellWord} from '../../src/entity/shell-word.js'

test.each(['#1/one', 'my space/$HOME', "it's `date`", '*', '~', '', 'a;b&c|d>e', '"', 'back\\slash', '(1)', '!1'])(
  '%s is one word to a shell',
  (word) => {
    const printed = execFileSync('sh', ['-c', shellCommand`printf %s:%s ${word} ${2}`], {encoding: 'utf8'})
    expect(printed).toBe(`${word}:2`)
  },
)

test('ordinary names stay as they are', () => {
  for (const word of ['shop/items', '/etc/vearch/c.toml', '商店/图片', 'a_b-c.1']) expect(shellWord(word)).toBe(word)
})
