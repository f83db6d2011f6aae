/**
 * Finds the `[[masters]]` entry of a process that runs the master role.
 *
 * If a name is given, it alone decides, so that several masters can run on one host. (Vearch takes the first entry with
 * a local address and never reaches a later one.) Without a name, the first entry with an address of this host is used.
 */

import {networkInterfaces} from 'node:os'
import type {Config, MasterConfig} from '../config/config.js'
import {sentence} from '../entity/sentence.js'
import {configError} from '../errors/coded-error.js'

/** Throws CONFIG_ERROR. */
export function ownMaster({masters}: Config, name: string | undefined): MasterConfig {
  const names = masters.map((master) => master.name).join(', ')
  if (name !== undefined) {
    const named = masters.find((master) => master.name === name)
    if (named !== undefined) return named
    throw configError(sentence`no [[masters]] entry has the name ${name}`, sentence`available: ${names}`)
  }
  const local = masters.find(({address}) => isLocalAddress(address))
  if (local !== undefined) return local
  throw configError(
    sentence`none of the masters (${names}) has an address of this machine`,
    sentence`correct the address in [[masters]], or select the entry of this machine with --master NAME`,
  )
}

/** Whether an address belongs to this host. Among names, only `localhost` counts; the others need `--master`. */
function isLocalAddress(address: string): boolean {
  if (address === 'localhost' || address === '0.0.0.0') return true
  return Object.values(networkInterfaces()).some((each) => each?.some((one) => one.address === address))
}
