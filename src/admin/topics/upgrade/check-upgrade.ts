import {isZvecInstalled, zvecPackage} from '../../../conversion/zvec-reader.js'
import {sentence} from '../../../entity/sentence.js'
import {notFound} from '../../../errors/coded-error.js'
import {formatsOnDisk, storedFormats} from '../../../ps/server/stored-formats.js'
import type {Session} from '../../session/session.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'
import {collectSnapshot, namesServers} from '../../snapshot/collect-snapshot.js'
import {rpcAddress} from '../nodes/registered.js'
import type {DirectoryFormats, ServerProcess} from './format-changes.js'
import {type UpgradeCheck, upgradeCheck} from './upgrade-check.js'

/** Asks the cluster, and reads these data directories of this machine. Changes nothing. */
export async function checkUpgrade(
  session: Session,
  {version, directories}: {readonly version: string; readonly directories: readonly string[]},
): Promise<{readonly check: UpgradeCheck; readonly snapshot: ClusterSnapshot}> {
  const {disk} = session.env
  for (const directory of directories) {
    if (await disk.exists(directory)) continue
    throw notFound(sentence`data directory ${directory} does not exist on this machine`)
  }
  const snapshot = await collectSnapshot(session)
  const processes = session.isLive && namesServers(session) ? await serverProcesses(session, snapshot) : []
  const found: DirectoryFormats[] = []
  for (const directory of directories) found.push({directory, found: await formatsOnDisk(disk, directory)})
  const missingPackage = isZvecInstalled() ? null : zvecPackage
  const facts = {snapshot, processes, directories: found, version, formats: storedFormats, missingPackage}
  return {check: upgradeCheck(facts), snapshot}
}

/** The processes of the servers that answer as servers of this program do. */
async function serverProcesses(session: Session, {metadata}: ClusterSnapshot): Promise<ServerProcess[]> {
  const addresses = [...metadata.servers].map(([name, {value}]) => rpcAddress({...value, name}))
  const calls = await session.nodes()
  const [pings, facts] = await Promise.all([
    calls.askAll(addresses, 'ping', () => ({})),
    calls.askAll(addresses, 'processFacts', () => ({})),
  ])
  const processes = new Map<string, ServerProcess>()
  for (const [at, {id, host}] of addresses.entries()) {
    const [ping, own] = [pings[at], facts[at]]
    if (ping?.answered !== true || ping.value.nodeId !== id) continue
    const {pid, roles} = own?.answered === true ? own.value : {pid: `node ${id}`, roles: []}
    const key = `${host} ${pid}`
    const nodes = [...(processes.get(key)?.nodes ?? []), id]
    processes.set(key, {nodes, host, roles, formats: ping.value.formats ?? null})
  }
  return [...processes.values()]
}
