import {hostname} from 'node:os'
import type {Config} from '../config/config.js'
import type {Sites} from '../http/site-guard.js'
import {listenHost} from './listen-host.js'

/** The origins and host names that every HTTP port of a node accepts. */
export function allowedSites(config: Config): Sites {
  const {global, masters, router} = config
  const hosts = [...global.allow_hosts, ...masters.map(({address}) => address), hostname()]
  return {
    origins: router.allow_origins,
    withoutPasswords: global.skip_auth ? {hosts, isOnNetwork: listenHost(config) === '0.0.0.0'} : null,
  }
}
