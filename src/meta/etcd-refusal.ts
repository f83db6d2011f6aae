/** Converts a refusal of etcd by its text, which is the same for every client. */
import {sentence, type Text} from '../entity/sentence.js'
import {CodedError} from '../errors/coded-error.js'

/**
 * Refusals of a token. Tokens expire, and most end with the member that issued them. A JWT also becomes invalid with
 * every change of etcd's users and roles. The maintenance service has its own wording (`auth: …`).
 */
const staleToken = /invalid auth token|revision of auth store is old|revision in header is old/

/** Whether a new token would help. etcd has not executed the request. */
export function isStaleToken(message: string): boolean {
  return staleToken.test(message)
}

/** Whether etcd wants the client to log in, which it has not done. etcd has not executed the request. */
export function asksForLogin(message: string): boolean {
  return /user name is empty/.test(message)
}

/** Whether etcd has no users, and refuses a client that logs in. etcd has not executed the request. */
export function refusesLogin(message: string): boolean {
  return /authentication is not enabled/.test(message)
}

/** Whether the lease of a request has expired or was revoked. */
export function isLeaseGone(message: string): boolean {
  return /requested lease not found/.test(message)
}

/** Logs in with the first password, and with the second if etcd refuses that. */
export function withEitherPassword<T>(
  {password = '', secondPassword}: {readonly password?: string; readonly secondPassword?: string},
  logIn: (password: string) => Promise<T>,
): Promise<T> {
  return logIn(password).catch((thrown: unknown) => {
    if (secondPassword === undefined || !/authentication failed/.test(String(thrown))) throw thrown
    return logIn(secondPassword)
  })
}

/**
 * Whether etcd refused the request because of its user. The status does not tell this: the maintenance service sends
 * such refusals with the status of an unknown error, like a member in trouble.
 */
export function isDenial(message: string): boolean {
  return /\bauth: |etcdserver: permission denied/.test(message)
}

/**
 * Whether the error is etcd's refusal to store anything more, because its database has reached its quota. Operators can
 * free space while etcd is running.
 */
export function isStoreFull(thrown: unknown): thrown is CodedError {
  return thrown instanceof CodedError && thrown.facts.alarm === 'NOSPACE'
}

export function etcdRefusal(message: string, cause: unknown): CodedError {
  // The part that the transport adds is removed: "3 INVALID_ARGUMENT: etcdserver: key is not provided".
  const detail = message.replace(/^\d+ [A-Z_]+: /, '')
  const denied = (hint: Text) => new CodedError('META_REFUSED', detail, {cause, exit: 'denied', hint})
  if (/required revision has been compacted/.test(detail)) {
    return new CodedError('META_COMPACTED', 'this revision is no longer available: etcd has compacted it', {cause})
  }
  if (/future revision/.test(detail)) return new CodedError('META_REFUSED', detail, {cause, exit: 'notFound'})
  if (/database space exceeded/.test(detail)) {
    return new CodedError('META_REFUSED', detail, {
      cause,
      exit: 'guardFailed',
      facts: {alarm: 'NOSPACE'},
      hint: sentence`etcd is full: run vearchctl master etcd compact --reclaim, which also clears the alarm NOSPACE`,
    })
  }
  if (asksForLogin(detail)) {
    return denied(
      sentence`name the configuration file of the cluster with --conf (it needs its signkey, also with skip_auth), or the user root and a file with the signkey with --etcd-user and --etcd-password-file; for users that were created in etcd, set support_etcd_auth = true, and user_name and password in [etcd]`,
    )
  }
  if (/authentication failed/.test(detail) || isStaleToken(detail)) {
    return denied(
      sentence`etcd gets user_name and password of [etcd], or else the signkey, and never --user: name the configuration file of the master with --conf; after a change of the signkey, keep the former one as second_signkey`,
    )
  }
  if (refusesLogin(detail)) {
    return denied(sentence`remove the etcd user from the configuration, or enable authentication in etcd`)
  }
  // The maintenance service refuses everybody but its administrator.
  if (/auth: permission denied/.test(detail)) {
    return denied(sentence`this needs an etcd user with the role root: --etcd-user and --etcd-password-file`)
  }
  if (/permission denied/.test(detail)) {
    return denied(sentence`grant the etcd user a role that can read and write all keys of the cluster`)
  }
  return new CodedError('META_REFUSED', detail, {cause})
}
