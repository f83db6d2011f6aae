/** The body of every JSON answer: `{"code","request_id","msg"?,"data"?,"outcome"?,"refused"?}` (`docs/rest.md`). */
import {stringifyJson} from '../entity/json.js'
import {CodedError, toCodedError} from '../errors/coded-error.js'
import {errorCodes, etcdUnreachable} from '../errors/codes.js'
import {Refusal, type RefusalKind} from '../router/refusal.js'

/** An error answer that the HTTP layer makes itself, with its status, code and text. */
export class HttpFault extends Error {
  override readonly name = 'HttpFault'

  constructor(
    readonly status: number,
    readonly code: number,
    message: string,
    /** Set if a write may have happened although it is reported as failed. */
    readonly outcome?: 'unknown',
    /** Set if a safety check has refused the request. Its code is 1, as that of an internal error. */
    readonly refused?: true,
  ) {
    super(message)
  }
}

/** The error for a body that the route does not accept: 400 with code 1 and the decoder's text. */
export function bindFault(text: string): HttpFault {
  return new HttpFault(400, errorCodes.INTERNAL_ERROR.code, text)
}

/** The error for a request that is refused before its route sees it. */
export function paramFault(status: number, text: string): HttpFault {
  return new HttpFault(status, errorCodes.PARAM_ERROR.code, `param_error:${text}`)
}

/** The error for an account that lacks a privilege. */
export function denied(detail: string): HttpFault {
  const {code, message} = new CodedError('AUTHENTICATION_FAILED', detail)
  return new HttpFault(401, code, message)
}

/** The status of a route's error answers: a fixed one, or one that depends on the error. */
export type ErrorStatus = number | ((error: CodedError) => number)

const statusByName = new Map<string, number>([
  ['PARAM_ERROR', 400],
  ['CONFIG_ERROR', 400],
  ['AUTHENTICATION_FAILED', 401],
  ...(['DB', 'SPACE', 'ALIAS', 'USER', 'ROLE'] as const).flatMap((noun): [string, number][] => [
    [`${noun}_EXIST`, 422],
    [`${noun}_NOT_EXIST`, 404],
  ]),
  ['PARTITION_SERVER_NOT_EXIST', 404],
])

/** Vearch answers with 500 where a limit is reached, which does not say that waiting helps. */
const statusByKind: Readonly<Record<RefusalKind, number>> = {
  invalid: 400,
  denied: 401,
  unprocessable: 422,
  overRate: 429,
  failed: 500,
  overloaded: 503,
}

/** The status that most routes use: it depends on the error's code. */
export function statusByCode(error: CodedError): number {
  return statusByName.get(error.errorName) ?? 500
}

export function successBody(requestId: string, data: unknown): string {
  return stringifyJson({code: 0, request_id: requestId, data})
}

export function faultBody(requestId: string, fault: HttpFault): string {
  const {code, message: msg, outcome, refused} = fault
  return stringifyJson({code, request_id: requestId, msg, outcome, refused})
}

/**
 * Codes from 900 on are specific to vearchctl. Vearch's clients do not know them, so they get code 1 and the plain text.
 */
const ownCodesFrom = 900

/**
 * Converts anything that a handler threw to the error answer of its route. A value that is not a coded error is a bug:
 * RECOVER.
 */
export function faultOf(thrown: unknown, errorStatus: ErrorStatus): HttpFault {
  if (thrown instanceof HttpFault) return thrown
  if (thrown instanceof Refusal)
    return new HttpFault(statusByKind[thrown.kind], faultOf(thrown.error, 500).code, thrown.message)
  if (!(thrown instanceof CodedError)) {
    return new HttpFault(500, errorCodes.RECOVER.code, `recover:${toCodedError(thrown).detail}`)
  }
  const status = typeof errorStatus === 'number' ? errorStatus : errorStatus(thrown)
  if (thrown.code < ownCodesFrom) return new HttpFault(status, thrown.code, thrown.message)
  const refused = thrown.errorName === 'GUARD_FAILED' || undefined
  const text = thrown.errorName === 'META_UNREACHABLE' ? etcdUnreachable + thrown.detail : thrown.detail
  return new HttpFault(status, errorCodes.INTERNAL_ERROR.code, text || thrown.message, undefined, refused)
}

/** As `faultOf`, for a change that may have begun. Its outcome is unknown after a timeout, or if the error says so. */
export function faultOfSentWrite(thrown: unknown, errorStatus: ErrorStatus): HttpFault {
  const fault = faultOf(thrown, errorStatus)
  const error = thrown instanceof Refusal ? thrown.error : thrown
  const isUnknown =
    error instanceof HttpFault ? error.code === errorCodes.TIMEOUT.code : toCodedError(error).outcome === 'unknown'
  return isUnknown ? new HttpFault(fault.status, fault.code, fault.message, 'unknown') : fault
}
