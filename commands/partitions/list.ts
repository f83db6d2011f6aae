import {listedSnapshot} from '../../src/admin/diagnosis/listed-snapshot.js'
import {partitionStates} from '../../src/admin/snapshot/states/partition-health.js'
import {nodeNamed, requireNode} from '../../src/admin/topics/nodes/registered.js'
import {partitionListing} from '../../src/admin/topics/partitions/list-partitions.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {nodeFlag} from '../../src/cli/flags/value-flags.js'
import {shown} from '../../src/cli/output/view.js'
import {boolean, string} from '../../src/cli/parameters/flags.js'
import {livePartitionView, partitionView} from '../../src/cli/views/partition-view.js'

export default class PartitionsList extends BaseCommand<typeof PartitionsList> {
  static override summary = 'List partitions, their replicas and their state.'
  static override description =
    `Reads the metadata and asks the servers, so STATE is what health counts. With --etcd alone or a snapshot file, it can only compare the records. -o wide shows why a partition is not ok.

--live shows documents, size, index and the lag of the slowest replica of each partition; -o wide adds the raft state.

--sources lists every replica with what each source says about it: space record, partition record, raft group and server.`
  static override examples = [
    '<%= config.bin %> partitions list --node 3',
    '<%= config.bin %> partitions list --space web/images --state leaderless -o wide',
    '<%= config.bin %> partitions list --filter \'replicas.length < 3 && state != "ok"\'',
    '<%= config.bin %> partitions list --live --sort lag:desc',
    '<%= config.bin %> partitions list --sources --unhealthy',
    '<%= config.bin %> partitions list --etcd 10.0.0.1:2370 --cluster vearch --json',
  ]
  static override flags = {
    node: nodeFlag({description: 'only partitions with a replica on this node'}),
    db: string({description: 'only partitions of this db', helpValue: 'NAME'}),
    space: string({description: 'only partitions of this space', helpValue: '[DB/]SPACE'}),
    state: string({description: 'only partitions in this state', options: [...partitionStates]}),
    role: string({
      description: 'only partitions for which the node is leader or follower',
      options: ['leader', 'follower'],
      dependsOn: ['node'],
    }),
    unhealthy: boolean({description: 'only partitions that are not ok'}),
    live: boolean({description: 'show documents, sizes, indexes and lag', exclusive: ['sources']}),
    sources: boolean({description: 'list each replica with what every source says about it'}),
  }

  async run() {
    const {node, db, space, state, role, unhealthy, live, sources} = this.flags
    const filter = {
      nodeId: (await nodeNamed(this.session, node)) ?? undefined,
      db,
      space,
      state: partitionStates.find((name) => name === state),
      role: role === 'leader' || role === 'follower' ? role : undefined,
      unhealthy,
    } as const
    if (sources) {
      const [{listSources}, {sourcesView}] = await Promise.all([
        import('../../src/admin/topics/partitions/list-sources.js'),
        import('../../src/cli/views/replica-view.js'),
      ])
      return shown(await listSources(this.session, filter), sourcesView)
    }
    if (live) {
      const {listLive} = await import('../../src/admin/topics/partitions/partition-line.js')
      return shown(await listLive(this.session, filter), livePartitionView(this.words.catalogue))
    }
    const listing = partitionListing(await listedSnapshot(this.session, this.words.catalogue), filter)
    if (listing.rows.length === 0 && filter.nodeId !== undefined)
      await requireNode(await this.session.reading(), filter.nodeId)
    return shown(listing, partitionView)
  }
}
