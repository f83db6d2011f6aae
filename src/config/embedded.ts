import {loadConfig} from './load.js'
import type {LoadedConfig} from './loaded.js'

/**
 * The configuration of `vearchctl node start all` without a file: a whole cluster in one process.
 *
 * All ports listen on loopback only. Users of this machine who can connect could usually read the data directory as well, so
 * authentication is off. `signkey` is Vearch's default; it becomes root's password if `skip_auth` is turned off.
 */
export function embeddedConfig(directory = './vearch-data'): LoadedConfig {
  return loadConfig(embeddedToml(directory), 'embedded default')
}

const usualPorts = {api: 8817, store: 2370, storePeer: 2390, router: 9001, rpc: 8081, heartbeat: 8898, replicate: 8899}

/** The same configuration as the text of a file. */
export function embeddedToml(directory: string, ports = usualPorts): string {
  return `[global]
name = "vearch"
data = [${JSON.stringify(`${directory}/data`)}]
log = ${JSON.stringify(`${directory}/logs`)}
level = "INFO"
signkey = "secret"
skip_auth = true

[[masters]]
name = "m1"
address = "127.0.0.1"
api_port = ${ports.api}
etcd_client_port = ${ports.store}
etcd_peer_port = ${ports.storePeer}

[router]
port = ${ports.router}

[ps]
rpc_port = ${ports.rpc}
raft_heartbeat_port = ${ports.heartbeat}
raft_replicate_port = ${ports.replicate}

# Encrypts what nodes say to each other (rpc and raft), on every node or on none.
# [tls]
# cert_file = "/etc/vearch/node.pem"
# key_file = "/etc/vearch/node.key"
# ca_file = "/etc/vearch/ca.pem"
# mutual = true
`
}
