/**
 * The only error class. It answers a caller's three questions: what went wrong (`errorName`, `code`, `detail`), whether
 * the write may have happened (`outcome`), and what to do next (`hint`, `retryable`).
 */
import type {Text} from '../entity/sentence.js'
import {type ErrorName, errorCodes, exitCode} from './codes.js'

/** `rejected`: the write did not happen and never will. `unknown`: it may have happened, or may still happen. */
export type Outcome = 'rejected' | 'unknown'

export interface CodedErrorOptions {
  readonly outcome?: Outcome
  /** The next thing to do, as a sentence or a command. */
  readonly hint?: Text | undefined
  /** Whether the same request may succeed later, unchanged. */
  readonly retryable?: boolean
  /** Machine-readable facts: the current leader, the node that refused. */
  readonly facts?: Readonly<Record<string, unknown>>
  readonly cause?: unknown
  /** The exit code of a command that ends with this error, if the one of its error code is too general. */
  readonly exit?: keyof typeof exitCode
}

interface Said {
  readonly detail: Text
  readonly hint?: Text
}

export class CodedError extends Error {
  readonly errorName: ErrorName
  readonly detail: string
  readonly outcome: Outcome
  readonly hint: string | undefined
  readonly retryable: boolean
  readonly facts: Readonly<Record<string, unknown>>
  /** The exit code of a command that ends with this error. */
  readonly exitCode: number
  readonly #said: Said
  readonly #options: CodedErrorOptions

  constructor(errorName: ErrorName, detail: Text = '', options: CodedErrorOptions = {}) {
    super(wireMessage(errorName, detail), options.cause === undefined ? {} : {cause: options.cause})
    this.name = 'CodedError'
    this.errorName = errorName
    this.detail = String(detail)
    this.outcome = options.outcome ?? 'rejected'
    this.hint = options.hint === undefined ? undefined : String(options.hint)
    this.#said = {detail, ...(options.hint === undefined ? {} : {hint: options.hint})}
    this.#options = options
    this.retryable = options.retryable ?? false
    this.facts = options.facts ?? {}
    this.exitCode = options.exit === undefined ? errorCodes[errorName].exit : exitCode[options.exit]
  }

  /** The detail and the hint in the form that can be shown in other languages. */
  get said(): Said {
    return this.#said
  }

  get code(): number {
    return errorCodes[this.errorName].code
  }

  /** A copy with these options changed, and with this error as its cause. */
  with(options: CodedErrorOptions): CodedError {
    return new CodedError(this.errorName, this.#said.detail, {...this.#options, cause: this, ...options})
  }
}

/** Vearch's `msg`: the name in lower case, followed by a colon and the detail if there is one. */
function wireMessage(errorName: ErrorName, detail: Text): string {
  const name = errorName.toLowerCase()
  return String(detail) === '' ? name : `${name}:${detail}`
}

/**
 * Returns coded errors unchanged, and wraps any other thrown value as INTERNAL_ERROR with its own text. Node's functions wrap the
 * reason of an aborted signal in an AbortError, so that reason is used instead.
 */
export function toCodedError(thrown: unknown): CodedError {
  if (thrown instanceof CodedError) return thrown
  if (thrown instanceof Error && thrown.name === 'AbortError' && thrown.cause instanceof CodedError) return thrown.cause
  const detail = thrown instanceof Error ? thrown.message : String(thrown)
  return new CodedError('INTERNAL_ERROR', detail, {outcome: 'unknown', cause: thrown})
}

/** Whether no code has foreseen this failure, so that it has to be logged. */
export function isUnforeseen(thrown: unknown): boolean {
  return toCodedError(thrown).cause === thrown
}

/** The text of a failed connection. If Node has tried several addresses, its error has only a code. */
export function networkReason(thrown: unknown): string {
  if (!(thrown instanceof Error)) return String(thrown)
  const reasonOfOpenSsl = /error:[\dA-F]{8}:[^:]*:[^:]*:([^:]+)/.exec(thrown.message)?.[1]
  return reasonOfOpenSsl ?? (thrown.message || ((thrown as NodeJS.ErrnoException).code ?? thrown.name))
}

export function paramError(detail: Text, options: CodedErrorOptions = {}): CodedError {
  return new CodedError('PARAM_ERROR', detail, options)
}

function withHint(errorName: ErrorName): (detail: Text, hint?: Text, cause?: unknown) => CodedError {
  return (detail, hint, cause) => new CodedError(errorName, detail, {hint, cause})
}

/** A valid request that the state of the cluster or of a file does not allow. */
export const refused = withHint('GUARD_FAILED')
/** An argument, a flag or an input file of a command cannot be used. */
export const misuse = withHint('USAGE')
export const notFound = withHint('NOT_FOUND')
export const configError = withHint('CONFIG_ERROR')
export const dataCorrupt = withHint('DATA_CORRUPT')

/** Nothing was changed for lack of room; the same request may succeed when there is some again. */
export function exhausted(detail: Text, options: CodedErrorOptions = {}): CodedError {
  return new CodedError('PARTITION_RESOURCE_EXHAUSTED', detail, {retryable: true, ...options})
}

/** Whether `thrown` is a coded error with one of these names. */
export function isError(thrown: unknown, ...names: readonly ErrorName[]): thrown is CodedError {
  return thrown instanceof CodedError && names.includes(thrown.errorName)
}

/** For `catch`: gives `value` in place of the error of this name, and throws all others. */
export function tolerating<const T>(errorName: ErrorName, value: T): (thrown: unknown) => T {
  return (thrown) => {
    if (isError(thrown, errorName)) return value
    throw thrown
  }
}
