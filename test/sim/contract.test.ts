/** Runs the contract suite of metadata stores on the simulated etcd. Virtual time is as fast as real time here. */
import {setTimeout as delay} from 'node:timers/promises'
import {metaStoreContract} from '../contract/meta-store.js'
import {HostClock} from './clock.js'
import {SimEtcd} from './etcd.js'
import {EtcdHost} from './etcd-host.js'
import {MetaClient} from './meta-client.js'
import {SimNetwork} from './network.js'
import {NetworkLinks} from './network-links.js'
import {Prng} from './prng.js'
import {Process} from './process.js'
import {RequestTransport} from './request-transport.js'
import {World} from './world.js'

const runRealCallbacks = () => new Promise<void>((resolve) => void setImmediate(resolve))

metaStoreContract('the simulated etcd', async () => {
  const world = new World(new Prng(1), runRealCallbacks)
  const links = new NetworkLinks(world, {minMs: 0, meanMs: 0.1, lossPermille: 0})
  const network = new SimNetwork(world, links)
  const transport = new RequestTransport(world, links, network)
  const etcd = new SimEtcd(world)
  const host = new EtcdHost(world, transport, etcd, new Process(world, 1, 'etcd'))
  const process = new Process(world, 2, 'client')
  network.add({ip: host.ip, isUp: true})
  const store = new MetaClient(host, {process, ip: '10.0.0.2'}, new HostClock(world, 1, 0).of(process))
  const beganMs = performance.now()
  let isOpen = true
  const pace = async () => {
    while (isOpen) {
      await world.runUntil((performance.now() - beganMs) * 1_000)
      await delay(1)
    }
  }
  const paced = pace()
  return {
    store,
    compact: async (revision) => etcd.compact(revision),
    close: async () => {
      await store.close()
      isOpen = false
      await paced
    },
  }
})
