/**
 * An analyser cuts documents and queries into words. Indexes store its words, so what a name means must never change; that is also why the
 * version of the stemmers is pinned.
 */

import {createRequire} from 'node:module'
import type {AnalyserName} from '../../entity/field.js'
import {cutWords, textWords, withoutAccents, wordMax} from './text-words.js'

export interface Analyser {
  /** What an index has of the text. A word that occurs several times is returned as often. */
  words(text: string): string[]
  /** The text as a sequence for phrases: without the longer words that overlap others. */
  sequence(text: string): string[]
}

const known = new Map<AnalyserName, Analyser>([
  ['basic', {words: textWords, sequence: (text) => cutWords(withoutAccents(text).toLowerCase(), (word) => word, true)}],
])

export function analyserNamed(name: AnalyserName): Analyser {
  return known.getOrInsertComputed(name, () => standardAnalyser(name === 'standard' ? (word) => word : stemmerOf(name)))
}

function stemmerOf(language: string): (word: string) => string {
  const {stemmer} = createRequire(import.meta.url)(`@orama/stemmers/${language}`) as {stemmer(word: string): string}
  return (word) => stemmer(word) || word
}

/** The vowel signs of Hebrew and Arabic, the tatweel, and the soft hyphen. */
const optionalSigns = /[\u0591-\u05bd\u05bf\u05c1\u05c2\u05c4\u05c5\u05c7]|[\u064b-\u065f\u0670]|[\u0640\u00ad]/g
/** Letters that Unicode does not decompose. */
const plainLetters: Readonly<Record<string, string>> = {
  ...{ł: 'l', ø: 'o', đ: 'd', ð: 'd', ħ: 'h', ŧ: 't', ı: 'i', æ: 'ae', þ: 'th', ς: 'σ'},
}
const specialLetters = new RegExp(`[${Object.keys(plainLetters).join('')}]`, 'g')
const cachedWordsMax = 50_000

/** Stemmers need accents and the letters of their language, so those are folded afterwards. */
function standardAnalyser(stem: (word: string) => string): Analyser {
  const cache = new Map<string, string>()
  const reduce = (word: string) => {
    const cached = cache.get(word)
    if (cached !== undefined) return cached
    if (cache.size === cachedWordsMax) cache.clear()
    // A slice would keep its whole text in memory.
    const own = [...word].join('')
    const plain = withoutAccents(stem(withoutParticles(own))).replace(specialLetters, (one) => plainLetters[one] ?? one)
    cache.set(own, plain || own)
    return plain || own
  }
  const lowered = (text: string) =>
    text.normalize('NFKC').toLowerCase().replace(optionalSigns, '').replaceAll('ß', 'ss').replaceAll('œ', 'oe')
  return {
    words(text) {
      const lower = lowered(text)
      return cutWords(lower, reduce, false).concat(identifiersIn(lower))
    },
    sequence: (text) => cutWords(lowered(text), reduce, true),
  }
}

const connected = /[a-z0-9]+(?:[-_.]{1,2}[a-z0-9]+)*(?:\+\+|#)?/g

/** `err-42`, `10.0.3.7` and `c++`; of `load_users.py` also `load_users`. */
function identifiersIn(text: string): string[] {
  const found: string[] = []
  for (const whole of text.match(connected) ?? []) {
    if (whole.length <= wordMax && /[-_.+#]/.test(whole)) found.push(whole)
    if (!whole.includes('.')) continue
    for (const part of whole.split('.')) if (part.length <= wordMax && /[-_]/.test(part)) found.push(part)
  }
  return found
}

const hangul = /^[가-힣]{2,}$/
/** Some particles follow only a syllable that ends in a consonant, and some only one that ends in a vowel. */
const particles =
  /(?:(으로|이나|이랑|[이은을과])|([가는를와랑])|에서|에게|한테|께서|부터|까지|보다|처럼|[에의도만들로])$/

/** Korean nouns lose their particles. A noun that merely ends like one loses that too, but does so in all its forms. */
function withoutParticles(word: string): string {
  const [particle = '', afterConsonant, afterVowel] = (hangul.test(word) && particles.exec(word)) || []
  const noun = word.slice(0, word.length - particle.length)
  if (particle === '' || noun === '') return word
  const endsInVowel = (noun.charCodeAt(noun.length - 1) - 0xac00) % 28 === 0
  return (endsInVowel ? afterConsonant : afterVowel) === undefined ? withoutParticles(noun) : word
}
