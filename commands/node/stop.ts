import {planDrain} from '../../src/admin/plan/node-plans.js'
import type {GuardedWriter} from '../../src/admin/session/changes/guarded-writer.js'
import {overrule} from '../../src/admin/session/changes/proposal.js'
import type {ClusterSnapshot} from '../../src/admin/snapshot/cluster-snapshot.js'
import {collectSnapshot, collectUntil} from '../../src/admin/snapshot/collect-snapshot.js'
import {heldBy} from '../../src/admin/snapshot/replica-facts.js'
import {lockStops} from '../../src/admin/topics/nodes/stop-lock.js'
import {
  type NodeProcess,
  namedProcess,
  remoteNode,
  runningNode,
  stopNode,
} from '../../src/admin/topics/nodes/stop-node.js'
import {PlanCommand} from '../../src/cli/command/plan-command.js'
import {duration} from '../../src/cli/flags/value-flags.js'
import {notifyWarning} from '../../src/cli/output/output.js'
import {shownRows} from '../../src/cli/output/view.js'
import {integer} from '../../src/cli/parameters/args.js'
import {boolean, string} from '../../src/cli/parameters/flags.js'
import {stoppedView} from '../../src/cli/views/node-card-view.js'
import {type NodeId, nodeId, type PartitionId} from '../../src/entity/ids.js'
import {sentence} from '../../src/entity/sentence.js'
import {type CodedError, misuse, refused} from '../../src/errors/coded-error.js'

const stopTimeoutMs = 60_000

export default class NodeStop extends PlanCommand<typeof NodeStop> {
  static override summary = 'Stop a partition server and wait until it has stopped.'
  static override description =
    `With a node id, stops that server on any machine. Requires vearchctl servers; original Vearch servers do not support it. Without an id, stops the server on this machine whose data directory is given by --conf or --data-dir, or whose process is given by --pid-file.

The server first transfers its leaders and finishes running requests. A supervisor may start it again. Refused if partitions would lose their majority, if other roles run in the same process, and during another node stop or node restart. --drain first moves all replicas to other servers; cordon the server before that, or new replicas may be placed on it.`
  static override examples = [
    '<%= config.bin %> node stop 3',
    '<%= config.bin %> node stop 3 --drain --yes',
    '<%= config.bin %> node stop --conf ps3.toml --graceful 5m',
    '<%= config.bin %> node stop --data-dir /data/3',
    '<%= config.bin %> node stop --conf config.toml --pid-file /run/ps.pid',
  ]
  static override args = {
    id: integer({description: 'node id of the server; default: the server on this machine', min: 1}),
  }
  static override flags = {
    'data-dir': string({
      description: 'data directory of the server; default: the first one of the configuration',
      helpValue: 'DIR',
    }),
    'pid-file': string({
      description: 'file with the process id of the server; other processes are never stopped',
      helpValue: 'FILE',
      exclusive: ['data-dir'],
    }),
    graceful: duration({
      description: 'time limit for a clean stop, instead of --timeout; the process is never killed',
      helpValue: '30s',
    }),
    drain: boolean({description: 'first move all replicas to other servers, as vearchctl node drain does'}),
  }

  async run() {
    if (!this.flags.drain) this.timeoutMs = stopTimeoutMs
    const snapshot = await collectSnapshot(this.session)
    const running = await this.#find(snapshot)
    if (this.flags.drain) return this.#drainAndStop(running, snapshot)
    return this.carryOut(running.plan, (writer) => this.#stop(writer))
  }

  async #find(snapshot: ClusterSnapshot): Promise<NodeProcess> {
    const {'data-dir': directory, 'pid-file': pidFile} = this.flags
    const {id} = this.args
    if (id !== undefined && (directory ?? pidFile) !== undefined) {
      throw misuse(sentence`give either a node id, or --data-dir or --pid-file`)
    }
    if (id !== undefined) return remoteNode(this.session, nodeId(id), snapshot)
    if (pidFile !== undefined) return namedProcess(this.session, pidFile, snapshot)
    return runningNode(this.session, directory ?? (await this.session.config()).global.data[0] ?? '.', snapshot)
  }

  #drainAndStop(running: NodeProcess, snapshot: ClusterSnapshot) {
    const [node, ...others] = running.nodes
    if (node === undefined || others.length > 0) {
      throw refused(`--drain works for a single server, but process ${running.pid} runs ${running.nodes.length}`)
    }
    // the drain moves these partitions away first, so their majority is not at risk
    const objections = running.plan.objections.filter(({guard}) => guard !== 'quorum' && guard !== 'last-copy')
    return this.proposeBefore((now) => planDrain(now, node, {force: this.forced}), snapshot, {
      proposal: {...running.plan, objections},
      act: async (writer) => {
        const empty = await collectUntil(this.session, (now) => heldBy(now, node).length === 0)
        const left = heldBy(empty, node).map(({id}) => id)
        if (left.length > 0) throw notEmpty(node, left)
        return this.#stop(writer)
      },
    })
  }

  /** Checks again under the lock, because other servers may have stopped since the plan was made. */
  async #stop(writer: GuardedWriter) {
    const forced = this.globals.force ?? []
    const unlock = await lockStops(this.session, writer, {forced, warn: (text) => notifyWarning(this.words, text)})
    try {
      const running = await this.#find(await collectSnapshot(this.session))
      overrule(running.plan, forced)
      return shownRows(await stopNode(this.session, writer, running, this.flags.graceful ?? null), stoppedView)
    } finally {
      await unlock()
    }
  }
}

function notEmpty(node: NodeId, left: readonly PartitionId[]): CodedError {
  return refused(
    sentence`partitions ${left.join(', ')} still have replicas on node ${node}`,
    sentence`the server was not stopped; to see the progress of the moves: vearchctl node decommission status ${node}`,
  )
}
