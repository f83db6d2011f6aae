/**
 * The errors of the command line library, in sentences of this program, which can be translated. They are made from what the library
 * found and not from its text, which is used only for mistakes that have no case here.
 */
import {nearestName} from '../../config/nearest.js'
import {sentence, type Text} from '../../entity/sentence.js'
import {misuse} from '../../errors/coded-error.js'
import {isFlag, lineOf, type Parameters} from './usual-line.js'

/** The properties that some of the library's errors have. */
interface LibraryError extends Error {
  readonly args?: readonly (string | {readonly name: string})[]
  readonly flags?: readonly string[]
  readonly parse?: {
    readonly output?: {
      readonly flags: Readonly<Record<string, unknown>>
      readonly metadata: {readonly flags: Readonly<Record<string, {readonly setFromDefault?: boolean}>>}
    }
  }
}

/** `id` is that of the command. Returns errors of other origin unchanged. */
export function usageError(thrown: unknown, argv: readonly string[], parameters: Parameters, id: string): unknown {
  if (!(thrown instanceof Error) || !('oclif' in thrown)) return thrown
  const wrong = (thrown as LibraryError).flags?.[0]?.replace(/^--|=.*$/g, '')
  const nearest = wrong === undefined ? null : nearestName(wrong, Object.keys(parameters.flags))
  return misuse(
    mistake(thrown, argv, parameters) ?? firstLine(thrown.message),
    nearest === null
      ? sentence`for help, run ${['vearchctl', ...id.split(':').filter(Boolean), '--help'].join(' ')}`
      : sentence`did you mean ${`--${nearest}`}?`,
    thrown,
  )
}

function mistake(error: LibraryError, argv: readonly string[], parameters: Parameters): Text | null {
  const {args = [], flags = []} = error
  switch (error.constructor.name) {
    case 'RequiredArgsError': {
      const names = args.map((arg) => (typeof arg === 'string' ? arg : arg.name)).join(', ')
      return args.length === 1
        ? sentence`missing 1 required arg: ${names}`
        : sentence`missing ${args.length} required args: ${names}`
    }
    case 'UnexpectedArgsError':
      return args.length === 1
        ? sentence`unexpected argument: ${String(args[0])}`
        : sentence`unexpected arguments: ${args.join(', ')}`
    case 'NonExistentFlagsError':
      return flags.length === 1
        ? sentence`nonexistent flag: ${flags[0]}`
        : sentence`nonexistent flags: ${flags.join(', ')}`
    case 'FailedFlagValidationError':
      return conflict(error, parameters)
    case 'FlagInvalidOptionError':
    case 'ArgInvalidOptionError':
      return otherOption(argv, parameters)
    default:
      return noValue(argv, parameters)
  }
}

/** A flag that is missing, or that needs or excludes another one. */
function conflict({parse}: LibraryError, parameters: Parameters): Text | null {
  const {flags = {}, metadata} = parse?.output ?? {}
  const isChosen = (name: string) => flags[name] !== undefined && metadata?.flags[name]?.setFromDefault !== true
  for (const [name, {required, dependsOn = [], exclusive = []}] of Object.entries(parameters.flags)) {
    if (flags[name] === undefined) {
      if (required === true) return sentence`missing required flag ${name}`
      continue
    }
    const needed = dependsOn.map(String)
    if (needed.some((other) => flags[other] === undefined)) {
      const names = needed.map((other) => `--${other}`).join(', ')
      return sentence`all of the following must be provided when using ${`--${name}`}: ${names}`
    }
    const excluded = isChosen(name) ? exclusive.map(String).find(isChosen) : undefined
    if (excluded !== undefined) {
      return sentence`${`--${excluded}=${flags[excluded]}`} cannot also be provided when using ${`--${name}`}`
    }
  }
  return null
}

/** A value that is not one of those that its flag or argument has; the library takes unknown short flags for such values. */
function otherOption(argv: readonly string[], {flags, args}: Parameters): Text | null {
  const chars = new Set(Object.values(flags).map(({char}) => String(char)))
  const unknown = argv.find((word) => /^-\w/.test(word) && !chars.has(word.charAt(1)))
  if (unknown !== undefined) return sentence`nonexistent flag: ${unknown}`
  const line = lineOf(argv, flags)
  if (line === null) return null
  const {given, words} = line
  for (const [at, {options}] of Object.values(args).entries()) {
    const word = words[at]
    if (word !== undefined && options?.includes(word) === false) {
      return sentence`expected ${word} to be one of: ${options.join(', ')}`
    }
  }
  for (const [name, values] of given) {
    const options = flags[name]?.type === 'option' ? flags[name].options : undefined
    const value = values.find((each) => options?.includes(each) === false)
    if (value !== undefined) return sentence`expected ${`--${name}=${value}`} to be one of: ${options?.join(', ')}`
  }
  return null
}

function noValue(argv: readonly string[], {flags}: Parameters): Text | null {
  const at = argv.findIndex((word, index) => {
    const flag = flags[word.slice(2)]
    const next = argv[index + 1]
    return word.startsWith('--') && flag?.type === 'option' && (next === undefined || isFlag(next))
  })
  return at < 0 ? null : sentence`flag ${argv[at]} expects a value`
}

/** The message of the library without its hints. */
function firstLine(message: string): string {
  const [first = ''] = message.split('\n')
  return first.slice(0, 1).toLowerCase() + first.slice(1)
}
