import {percent} from '../../src/admin/messages/message.js'
import {collectSnapshot} from '../../src/admin/snapshot/collect-snapshot.js'
import {fullResources} from '../../src/admin/snapshot/states/conditions.js'
import {nodeNamed} from '../../src/admin/topics/nodes/registered.js'
import type {DiskUsageLine} from '../../src/admin/topics/partitions/disk-usage.js'
import type {VerifiedFile} from '../../src/admin/topics/partitions/verify-disk.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {nodeFlag} from '../../src/cli/flags/value-flags.js'
import {type Result, shown} from '../../src/cli/output/view.js'
import {boolean, string} from '../../src/cli/parameters/flags.js'
import {diskView, verifiedFileView} from '../../src/cli/views/replica-view.js'
import {sentence} from '../../src/entity/sentence.js'

export default class PartitionsDisk extends BaseCommand<typeof PartitionsDisk> {
  static override summary = 'List the partition data on each server, and whether the metadata knows it.'
  static override description =
    `Asks the servers. --data-dir reads data directories on this machine instead, whether the server is running or not. VERDICT doomed: a Vearch server deletes the data at its next start. orphan: no record mentions the partition. extra: no space lists the replica. quarantine: no replica uses the data. If it belongs to a deleted space, space undelete needs it and space purge deletes it. DATA: the engine. RAFT: entries in the log; a stopped server has one log for all its partitions, on a line without ID. QUARANTINE: copies that are no longer used, see vearchctl partitions quarantine.

--verify checks the files of a stopped server against their checksums (log records, checkpoints and small files), in the directories of --conf or --data-dir. It changes nothing and asks no server. The most recent engine files have no checksums. STATE torn: an unacknowledged write, which the next start removes. Exit code 11 if a file is damaged.`
  static override examples = [
    '<%= config.bin %> partitions disk --node 3',
    '<%= config.bin %> partitions disk --data-dir /export/vearch/datas',
    '<%= config.bin %> partitions disk --verify --data-dir /export/vearch/datas',
  ]
  static override flags = {
    node: nodeFlag({description: 'only this server'}),
    'data-dir': string({description: 'data directory of a server on this machine', multiple: true, helpValue: 'DIR'}),
    verify: boolean({description: 'check the files of a stopped server against their checksums', exclusive: ['node']}),
  }

  async run() {
    return this.flags.verify ? this.#verify() : this.#list()
  }

  async #verify(): Promise<Result<VerifiedFile>> {
    const {verifyDisks} = await import('../../src/admin/topics/partitions/verify-disk.js')
    const directories = this.flags['data-dir'] ?? (await this.session.config()).global.data
    return shown(await verifyDisks(this.env.disk, directories, this.interrupt), verifiedFileView)
  }

  async #list(): Promise<Result<DiskUsageLine>> {
    const {node, 'data-dir': given = []} = this.flags
    const {diskUsageLines, directoriesByServer} = await import('../../src/admin/topics/partitions/disk-usage.js')
    const directories = await directoriesByServer(this.env.disk, given)
    const snapshot = await collectSnapshot(this.session, {dataDirectories: directories})
    const only = (await nodeNamed(this.session, node)) ?? undefined
    const rows = await diskUsageLines(this.session, snapshot, {only, directories})
    const warnings = snapshot.disks.flatMap((disk) => (disk.answered ? [] : [disk.noAnswer.detail]))
    const result = shown({rows, source: snapshot.metadata.place, warnings}, diskView)
    const full = fullResources(snapshot).find((use) => use.resource === 'disk' && use.node === (only ?? use.node))
    if (full === undefined) return result
    const footnote = sentence`the disk of node ${full.node} is ${percent(full.share)} full: delete other files on it, run vearchctl partitions quarantine clear, or move replicas with vearchctl partitions move ID --from ${full.node} and then clear their quarantine`
    return {...result, footnote}
  }
}
