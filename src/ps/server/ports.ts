import {joined, sentence, type Text} from '../../entity/sentence.js'
import type {Network} from '../../env/net/network.js'
import {CodedError} from '../../errors/coded-error.js'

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
async function isFree(network: Network, host: string, port: number): Promise<boolean> {
  try {
    const listening = await network.listen({host, port}, {connectionsMax: 0, onTrouble: () => {}}, (stream) =>
      stream.destroy(),
    )
    await listening.close()
    return true
  } catch (thrown) {
    return !(thrown instanceof CodedError && thrown.errorName === 'PORT_TAKEN')
  }
}
