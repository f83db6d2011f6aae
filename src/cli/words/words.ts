/**
 * The texts of the command line, in each language. Codes, JSON and the names of commands and flags are the same in all languages.
 */
import type {ErrorName} from '../../errors/codes.js'
import type {Language} from '../flags/global-flags.js'
import type {englishWords} from './en.js'

/** Every language has the texts that English has. */
export interface Words extends Readonly<Omit<typeof englishWords, 'language' | 'titles' | 'nextSteps'>> {
  readonly language: Language
  /** The kind of an error. It is shown for an error whose message is only a name, such as `shop/items`. */
  readonly titles: Readonly<Partial<Record<ErrorName, string>>>
  /** The hint for an error that has none of its own. */
  readonly nextSteps: Readonly<Partial<Record<ErrorName, string>>>
}
