import {listedSnapshot} from '../../src/admin/diagnosis/listed-snapshot.js'
import {askedStates} from '../../src/admin/snapshot/states/node-state.js'
import {nodeListing, nodeRoles, nodeStates} from '../../src/admin/topics/nodes/list-nodes.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import type {OutputFormat} from '../../src/cli/flags/global-flags.js'
import {shown, withColumns} from '../../src/cli/output/view.js'
import {boolean, string} from '../../src/cli/parameters/flags.js'
import {askedNodeView, nodeView} from '../../src/cli/views/node-view.js'
import {sentence} from '../../src/entity/sentence.js'
import {misuse} from '../../src/errors/coded-error.js'

export default class NodeList extends BaseCommand<typeof NodeList> {
  static override summary = 'List masters, routers and partition servers, including failed ones.'
  static override description =
    `Reads the metadata and asks the nodes, as health does. STATE up: it responded, or it cannot be asked and its lease is valid. damaged: it runs, but files of its log were deleted. silent: it did not respond. impostor: another server answers at its address. failed: the lease expired while the server held partitions, or its process is not running. frozen: the lease expired, but the process accepts connections. ghost: partitions list the node, but it is not registered. known: it has a record without a lease and was not asked, or it is a stopped server without replicas, which is listed until vearchctl node forget.

--live shows documents, memory, disk and lag. There, a process that is not running is silent until a master records its failure, and STATE has three more values. leased: its lease is valid, but it was not asked. announced: a registered master that was not asked. stopped: a server that was stopped and has no replicas.`
  static override examples = [
    '<%= config.bin %> node list',
    '<%= config.bin %> node list --role ps --state failed',
    '<%= config.bin %> node list --sort leaders:desc -o wide',
    '<%= config.bin %> node list --live --state silent',
  ]
  static override flags = {
    role: string({description: 'only this role', options: [...nodeRoles]}),
    state: string({
      description: 'only nodes in this state',
      options: [...new Set<string>([...nodeStates, ...askedStates])],
    }),
    zone: string({description: 'only servers in this zone', helpValue: 'NAME'}),
    live: boolean({description: 'show documents, memory, disk and lag'}),
    wide: boolean({description: 'same as --output wide'}),
  }

  protected override get formatDefault(): OutputFormat {
    return this.flags.wide ? 'wide' : super.formatDefault
  }

  async run() {
    const {zone, live} = this.flags
    const role = nodeRoles.find((name) => name === this.flags.role)
    if (live) {
      const {listAskedNodes} = await import('../../src/admin/topics/nodes/list-asked-nodes.js')
      return shown(await listAskedNodes(this.session, {role, zone, state: this.#state(askedStates)}), askedNodeView)
    }
    const filter = {role, zone, state: this.#state(nodeStates)}
    const nodes = nodeListing(await listedSnapshot(this.session, this.words.catalogue), filter)
    const isAnyDown = nodes.rows.some(({downSince}) => downSince !== null)
    return shown(nodes, isAnyDown ? withColumns(nodeView, ['down-since']) : nodeView)
  }

  /** Errors: USAGE for a state that never occurs in the chosen listing. */
  #state<State extends string>(states: readonly State[]): State | undefined {
    const {state: word, live} = this.flags
    const state = states.find((name) => name === word)
    if (word === undefined || state !== undefined) return state
    throw misuse(
      live
        ? sentence`--state ${word} does not exist with --live`
        : sentence`--state ${word} does not exist without --live`,
    )
  }
}
