import type {Config} from '../config/config.js'
import {isLoopback} from '../config/ports.js'

/**
 * The address on which the roles listen. If all masters have loopback addresses, the cluster cannot have nodes
 * elsewhere, so it is not opened to the network. Otherwise the roles listen on every address, as in Vearch. Pure.
 */
export function listenHost({masters}: Config): '127.0.0.1' | '0.0.0.0' {
  return masters.every(({address}) => isLoopback(address)) ? '127.0.0.1' : '0.0.0.0'
}
