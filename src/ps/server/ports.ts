import {joined, sentence, type Text} from '../../entity/sentence.js'
import type {Network} from '../../env/net/network.js'
import {CodedError, isError} from '../../errors/coded-error.js'

export interface NamedPort {
  /** The name of the configuration key. */
  readonly name: string
  /** The port number; 0 is always free. */
  readonly port: number
}

/** Errors: PORT_TAKEN with every port of `ports` that is already in use. */
export async function assertPortsFree(network: Network, host: string, ports: readonly NamedPort[]): Promise<void> {
  const taken: Text[] = []
  for (const {name, port} of ports)
    if (!(await isFree(network, host, port))) taken.push(sentence`${name} ${host}:${port} is in use`)
  if (taken.length === 0) return
  const hint = sentence`Stop the process that uses the port, or choose another port in the configuration or by a flag.`
  throw new CodedError('PORT_TAKEN', joined(taken, ', '), {hint})
}

/** Other reasons why a port cannot be bound are reported when the server binds it. */
function isFree(network: Network, host: string, port: number): Promise<boolean> {
  return probePort(network, host, port).then(
    () => true,
    (thrown) => !isError(thrown, 'PORT_TAKEN'),
  )
}

/** Binds the port and releases it at once. Returns its number, which the system chooses if `port` is 0. */
export async function probePort(network: Network, host: string, port: number): Promise<number> {
  const probe = await network.listen({host, port}, {connectionsMax: 0, onTrouble: () => {}}, (stream) =>
    stream.destroy(),
  )
  await probe.close()
  return probe.port
}
