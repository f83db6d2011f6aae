import {expect, test} from 'vitest'
import {floatsOfBase64} from '../../src/entity/base64-vector.js'

function isCanonical(text: string): boolean {
  const bytes = Buffer.from(text, 'base64')
  const encoded = bytes.toString('base64')
  return bytes.length > 0 && bytes.length % 4 === 0 && [encoded, encoded.replace(/=+$/, '')].includes(text)
}

test('a text is taken only if encoding its floats gives it again, with or without padding', () => {
  const strangers = ['', 'A', 'B', '=', '==', '-', '_', ' ', '\n', '!', 'é', 'Ł', '    ']
  for (const floats of [1, 2, 3, 4, 48]) {
    const padded = Buffer.from(Array.from({length: 4 * floats}, (_, at) => 251 + 37 * at)).toString('base64')
    for (const whole of [padded, padded.replaceAll('=', '')]) {
      expect(floatsOfBase64(whole)).toHaveLength(floats)
      const changed = Array.from({length: whole.length + 1}, (_, at) =>
        strangers.flatMap((stranger) => [0, 1].map((cut) => whole.slice(0, at) + stranger + whole.slice(at + cut))),
      ).flat()
      expect(changed.filter((text) => (floatsOfBase64(text) !== null) !== isCanonical(text))).toEqual([])
    }
  }
})
