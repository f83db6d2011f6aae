/**
 * The analyser `basic`, which cuts text into the words that a full-text index contains, and the cutting by scripts that all analysers share.
 *
 * Upper and lower case, accents, and full-width and other compatible forms of a character make no difference. Chinese is
 * cut by the dictionary of jieba, which gives long words and the shorter ones within them: 清华大学 is also found by 大学.
 * Japanese kana, Thai and other scripts without spaces are cut into pairs of characters.
 */
import {createRequire} from 'node:module'
import type {Jieba} from '@node-rs/jieba'

/** Longer words are cut off. */
export const wordMax = 64

const accents = /[\u0300-\u036f]/g
const han = String.raw`\p{Script=Han}+`
/** The scripts beside Han that have no spaces between words, as the inside of a character class. */
export const unspacedScripts = String.raw`\p{sc=Hira}\p{sc=Kana}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmr}\p{sc=Mymr}ー`
const unspaced = `[${unspacedScripts}]+`
const spaced = String.raw`(?:(?!\p{Script=Han}|${unspaced})[\p{L}\p{N}\p{M}])+`
const parts = new RegExp(`(${han})|(${unspaced})|${spaced}`, 'gu')
const beyondAscii = /[\u0080-\uffff]/
const asciiWords = /[a-z0-9]+/g

let dictionary: Jieba | null = null

/** Returns the words in order; a word that occurs several times is returned as often. */
export function textWords(text: string): string[] {
  return beyondAscii.test(text)
    ? cutWords(withoutAccents(text).toLowerCase(), (word) => word, false)
    : wordsOfAscii(text)
}

/** The length of a text for its score: that of its words with a space between them. */
export function wordsLength(words: readonly string[]): number {
  return Math.max(
    0,
    words.reduce((length, word) => length + word.length + 1, -1),
  )
}

function wordsOfAscii(text: string): string[] {
  const words = text.toLowerCase().match(asciiWords) ?? []
  return words.some((word) => word.length > wordMax) ? words.map((word) => word.slice(0, wordMax)) : words
}

export function withoutAccents(text: string): string {
  return beyondAscii.test(text) ? text.normalize('NFKD').replace(accents, '').normalize('NFC') : text
}

/** `reduce` is applied to the words of scripts with spaces. The others are cut into single characters if `byCharacter` is set. */
export function cutWords(text: string, reduce: (word: string) => string, byCharacter: boolean): string[] {
  if (!beyondAscii.test(text)) return wordsOfAscii(text).map(reduce)
  const words: string[] = []
  for (const [part, chinese, pairs] of text.matchAll(parts)) {
    if (chinese === undefined && pairs === undefined)
      words.push(reduce(part.length > wordMax ? [...part].slice(0, wordMax).join('') : part))
    else if (byCharacter) for (const character of part) words.push(character)
    else for (const word of chinese === undefined ? pairsOf(part) : cutter().cutForSearch(part, false)) words.push(word)
  }
  return words
}

function pairsOf(part: string): string[] {
  const characters = [...part]
  if (characters.length <= 1) return characters
  return characters.slice(1).map((character, before) => `${characters[before]}${character}`)
}

/** The dictionary takes 50 MB and 0.3 s, so it is loaded with the first Chinese text. */
function cutter(): Jieba {
  if (dictionary === null) {
    const require = createRequire(import.meta.url)
    const {Jieba} = require('@node-rs/jieba') as typeof import('@node-rs/jieba')
    const {dict} = require('@node-rs/jieba/dict.js') as typeof import('@node-rs/jieba/dict.js')
    dictionary = Jieba.withDict(dict)
  }
  return dictionary
}
