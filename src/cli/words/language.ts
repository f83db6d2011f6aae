import type {Catalogue} from '../../admin/messages/message.js'
import {type Language, languages} from '../flags/global-flags.js'
import type {HelpWords} from '../help/words.js'
import {englishWords} from './en.js'
import {type Translate, translation} from './translation.js'
import type {Words} from './words.js'
import {chineseWords} from './zh.js'

const wordsOf: Readonly<Record<Language, Words>> = {en: englishWords, zh: chineseWords}

/** Reads the language from the words of the command line, because an error may come before the flags are parsed. */
export function wordsFor(
  argv: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
  preferred?: string | undefined,
): Words {
  const at = argv.findIndex((word) => word === '--lang' || word.startsWith('--lang='))
  const asked = at < 0 ? undefined : (/^--lang=(.*)/.exec(argv[at] ?? '')?.[1] ?? argv[at + 1])
  const {VEARCHCTL_LANG, LC_ALL, LC_MESSAGES, LANG} = environment
  const wanted = asked ?? VEARCHCTL_LANG ?? preferred ?? (LC_ALL || LC_MESSAGES || LANG || 'en')
  return wordsOf[languages.find((language) => wanted.toLowerCase().startsWith(language)) ?? 'en']
}

export async function helpWordsOf(language: Language): Promise<HelpWords> {
  if (language === 'zh') return (await import('./chinese/help.js')).chineseHelp
  return (await import('../help/words.js')).englishHelp
}

/** Loaded only by commands that describe the state of a cluster. */
export async function catalogueOf(language: Language): Promise<Catalogue> {
  return language === 'zh' ? (await import('../../admin/messages/chinese.js')).chinese : {}
}

/** Translations of the notes about configuration keys, by their English text; empty for English. */
export async function keyNotesOf(language: Language): Promise<Readonly<Record<string, string>>> {
  return language === 'zh' ? (await import('../../admin/messages/chinese/configuration-keys.js')).keyNotes : {}
}

/** Texts are written in English and translated only for people. Programs get the English text. */
export async function translatorFor(language: Language): Promise<Translate> {
  if (language !== 'zh') return String
  const {sentences} = await import('./chinese/sentences.js')
  return (text) => translation(text, sentences)
}
