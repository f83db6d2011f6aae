/** Identifies a process even if its pid is reused later on this machine: `<pid> <start>`. */
import {startOf} from './directory-claim.js'

let own: Promise<string> | undefined

export function ownIdentity(): Promise<string> {
  own ??= startOf(process.pid).then((start) => `${process.pid} ${start}`)
  return own
}

/** Whether the process with this identity runs. */
export async function isIdentityAlive(identity: string): Promise<boolean> {
  const [pid = '', start] = identity.split(' ')
  return /^\d+$/.test(pid) && (await startOf(Number(pid))) === start
}
