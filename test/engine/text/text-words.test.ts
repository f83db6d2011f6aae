import {expect, test} from 'vitest'
import {textWords, wordsLength} from '../../../src/engine/text/text-words.js'
import {SeededRandom, testSeed} from '../../harness/random.js'

test.each([
  ['The quick_brown FOX, 2.0!', ['the', 'quick', 'brown', 'fox', '2', '0']],
  ['Un café ＦＯＸ', ['un', 'cafe', 'fox']],
  ['カメラ', ['カメ', 'メラ']],
  ['x'.repeat(70), ['x'.repeat(64)]],
  [' -- ', []],
])('%j is cut into %j', (text, words) => {
  expect(textWords(text)).toEqual(words)
  expect(wordsLength(words)).toBe(words.join(' ').length)
})

test(`ASCII is cut in the same way alone as beside other characters, seed ${testSeed()}`, () => {
  const random = new SeededRandom(testSeed())
  for (let round = 0; round < 300; round++) {
    const piece = () => String.fromCharCode(random.below(128)).repeat(random.pick([1, 1, 1, 63]))
    const text = Array.from({length: random.below(30)}, piece).join('')
    expect(textWords(text)).toEqual(textWords(`${text} …`))
  }
})

test('a long text without spaces is cut', () => {
  expect(textWords('カ'.repeat(200_000))).toHaveLength(199_999)
})
