/**
 * Hosts on a bridge, each a network namespace with one address, and the packets that are dropped between them.
 *
 * The bridge sees every packet from host to host. One table has all impairments, and each change replaces the whole
 * table. Packets between a host and the bridge itself, where the clients are, are never dropped.
 */
import {execFile} from 'node:child_process'
import {promisify} from 'node:util'

const run = promisify(execFile)

/** The share of the packets from one host to another that is dropped. */
export interface Impairment {
  readonly from: string
  readonly to: string
  readonly permille: number
  /** Only the packets to this port; all if it is absent. */
  readonly port?: number
}

const subnet = '10.77.0'
const hostsMax = 200

export class HostNetwork {
  readonly #impairments = new Set<readonly Impairment[]>()
  readonly #addresses = new Map<string, string>()
  #applied = Promise.resolve()

  /** Must be called within the namespaces of the run. */
  static async create(): Promise<HostNetwork> {
    await run('sh', [
      '-ec',
      `mount -t tmpfs none /run; mkdir /run/netns; ip link set lo up
       ip link add hub type bridge; ip address add ${subnet}.1/24 dev hub; ip link set hub up`,
    ])
    return new HostNetwork()
  }

  /** Returns the address of the host, and the words before a command that run it there. */
  async addHost(name: string): Promise<{readonly address: string; readonly prefix: readonly string[]}> {
    const number = this.#addresses.size + 2
    if (number > hostsMax) throw new Error(`more than ${hostsMax} hosts`)
    const address = `${subnet}.${number}`
    const outside = `to${number}`
    this.#addresses.set(name, address)
    await run('sh', [
      '-ec',
      `ip netns add ${name}
       ip link add ${outside} type veth peer name eth0 netns ${name}
       ip link set ${outside} master hub up
       ip -n ${name} link set lo up
       ip -n ${name} address add ${address}/24 dev eth0
       ip -n ${name} link set eth0 up`,
    ])
    return {address, prefix: ['nsenter', `--net=/run/netns/${name}`]}
  }

  /** Drops packets until the returned function is called. */
  async impair(impairments: readonly Impairment[]): Promise<() => Promise<void>> {
    this.#impairments.add(impairments)
    await this.#apply()
    return async () => {
      this.#impairments.delete(impairments)
      await this.#apply()
    }
  }

  async #apply(): Promise<void> {
    const addressOf = (name: string) => this.#addresses.get(name) ?? ''
    const all = [...this.#impairments].flat()
    const table = tableOf(all.map((one) => ({...one, from: addressOf(one.from), to: addressOf(one.to)})))
    this.#applied = this.#applied.then(() => replaceTable(table))
    await this.#applied
  }
}

/** The table in the syntax of `nft`. The impairments have addresses instead of names. */
export function tableOf(impairments: readonly Impairment[]): string {
  const rules = impairments.map(({from, to, permille, port}) => {
    const chance = permille < 1_000 ? `numgen random mod 1000 < ${permille} ` : ''
    return `    ip saddr ${from} ip daddr ${to} ${port === undefined ? '' : `tcp dport ${port} `}${chance}drop\n`
  })
  return `add table bridge chaos
delete table bridge chaos
table bridge chaos {
  chain forward {
    type filter hook forward priority 0;
${rules.join('')}  }
}
`
}

async function replaceTable(table: string): Promise<void> {
  const replacing = run('nft', ['-f', '-'])
  replacing.child.stdin?.end(table)
  await replacing
}
