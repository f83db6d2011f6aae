import type {GuardedWriter} from '../../src/admin/session/changes/guarded-writer.js'
import {overrule} from '../../src/admin/session/changes/proposal.js'
import type {RegisteredNode, RegisterRequest} from '../../src/admin/topics/nodes/register-node.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {portFlag} from '../../src/cli/flags/value-flags.js'
import {notify} from '../../src/cli/output/output.js'
import {type Result, shown} from '../../src/cli/output/view.js'
import {boolean, integer, string} from '../../src/cli/parameters/flags.js'
import {registeredView} from '../../src/cli/views/node-view.js'
import {namedNodeIdMax, nodeId} from '../../src/entity/ids.js'
import {misuse} from '../../src/errors/coded-error.js'

const serverFlags = [
  'data-dir',
  'node-id',
  'allocate',
  'rpc-port',
  'raft-heartbeat-port',
  'raft-replicate-port',
] as const

const ownPort = portFlag({description: 'port, overriding the configuration; refused if another server uses it'})

export default class NodeRegister extends BaseCommand<typeof NodeRegister> {
  static override summary = 'Register the partition server of this machine without starting it.'
  static override description =
    `Assigns a node id if the data directory has none, and shows the address and partitions that the masters return, or why they refuse. The registration has no lease, because a lease without a running server would attract replicas; vearchctl node start takes the lease. LEASE shows the lease of a server that is already running.

With --role router, only checks whether this machine would be accepted as a router and which address the masters see. Nothing is written.`
  static override examples = [
    '<%= config.bin %> node register --conf config.toml',
    '<%= config.bin %> node register --conf config.toml --yes --json',
    '<%= config.bin %> node register --role ps --ip 10.0.1.9 --rpc-port 8081 --data-dir /data',
    '<%= config.bin %> node register --role router --ip 10.0.1.9',
  ]
  static override flags = {
    role: string({description: 'role to register', options: ['ps', 'router'], default: 'ps'}),
    ip: string({description: 'refuse if the masters see another address for this machine', helpValue: 'ADDRESS'}),
    'data-dir': string({
      description: 'data directory of the server; default: the first one of the configuration',
      helpValue: 'DIR',
    }),
    'rpc-port': ownPort,
    'raft-heartbeat-port': ownPort,
    'raft-replicate-port': ownPort,
    'node-id': integer({
      description: 'node id for a new partition server, higher than all assigned ids; default: the next one',
      min: 1,
      max: namedNodeIdMax,
      helpValue: 'N',
    }),
    allocate: boolean({
      description: 'take the next id if the data directory has none (the default)',
      exclusive: ['node-id'],
    }),
    once: boolean({description: 'register and exit (always the case)'}),
  }

  async run() {
    return this.flags.role === 'router' ? this.#router() : this.#server()
  }

  async #router(): Promise<Result<RegisteredNode>> {
    const stray = serverFlags.find((name) => this.flags[name] !== undefined)
    if (stray !== undefined) throw misuse(`--${stray} cannot be used with --role router`)
    const {registerRouter} = await import('../../src/admin/topics/nodes/register-node.js')
    const {router} = await this.session.config()
    const {ip = null} = this.flags
    return shown(await registerRouter(this.session, {ip, port: router.port}), registeredView)
  }

  async #server(): Promise<Result<unknown>> {
    const {registerNode, registrationPlan} = await import('../../src/admin/topics/nodes/register-node.js')
    const request = await this.#request()
    const plan = await registrationPlan(this.session, request)
    const register = async (writer: GuardedWriter | null) =>
      shown<RegisteredNode>(await registerNode(this.session, writer, request), registeredView)
    if (plan.steps.length > 0) return this.carryOut(plan, register)
    overrule(plan, this.globals.force ?? [])
    return register(null)
  }

  async #request(): Promise<RegisterRequest> {
    const {global, ps} = await this.session.config()
    const {ip = null, 'node-id': id, ...flags} = this.flags
    const ports = {
      rpc_port: flags['rpc-port'] ?? ps.rpc_port,
      raft_heartbeat_port: flags['raft-heartbeat-port'] ?? ps.raft_heartbeat_port,
      raft_replicate_port: flags['raft-replicate-port'] ?? ps.raft_replicate_port,
    }
    const numbers = Object.values(ports)
    if (new Set(numbers).size < numbers.length) {
      throw misuse(`the three ports of a server must differ, but are ${numbers.join(', ')}`)
    }
    return {
      directory: flags['data-dir'] ?? global.data[0] ?? '.',
      namedId: id === undefined ? null : nodeId(id),
      ip,
      ports,
      onRetry,
    }
  }
}

const onRetry = (reason: string) => notify(`retrying: ${reason}`)
