/**
 * The commands that start a process again, from what its record says of its last start. A comment in them names the machine on which
 * they have to run. Pure.
 */
import type {StartedServer} from '../../../entity/server.js'
import {shellWord, wordsOfCommand} from '../../../entity/shell-word.js'
import {addressIn} from '../../../env/net/port-state.js'
import {isVearch} from '../../session/product/product.js'
import {expiredCertificate, isThere, isTlsMismatch, type NoAnswer} from '../../snapshot/answer.js'
import type {ClusterSnapshot} from '../../snapshot/cluster-snapshot.js'

export type Started = Partial<Pick<StartedServer, 'command' | 'conf' | 'unit' | 'pid'>>

export interface ProcessPlace {
  /** The command of a process whose record does not have it. `FILE` stands for its configuration file. */
  readonly usual: string
  /** Its address without a port; empty if unknown. */
  readonly machine: string
  /** Set for a process of Vearch, whose id no record has: a port by which it is found. */
  readonly port?: number | undefined
}

interface UsualStart {
  readonly isVearch: boolean
  readonly conf?: string
  /** The name of the master, if the file lists several. */
  readonly master?: string | undefined
}

/** The command that starts a process without a record of its last start. */
export function usualStart(role: 'master' | 'router' | 'ps', {isVearch, conf = 'FILE', master}: UsualStart): string {
  const dash = isVearch ? '-' : '--'
  const flags = `${dash}conf ${shellWord(conf)}${master === undefined ? '' : ` ${dash}master ${shellWord(master)}`}`
  return isVearch ? `vearch ${flags} ${role}` : `vearchctl node start ${role} ${flags}`
}

/** The configuration file that this command was given serves for masters and routers too. */
export function startFacts({config, metadata}: Pick<ClusterSnapshot, 'config' | 'metadata'>): UsualStart {
  return {isVearch: isVearch(metadata), ...(config.answered ? {conf: config.value.path} : {})}
}

/** Whether a recorded command line started several processes. Only records of earlier versions have `auto` for their number. */
export function startsSeveral(command = ''): boolean {
  return wordsOfCommand(command).some((word, at, words) => words[at - 1] === '--processes' && Number(word) !== 1)
}

/** For a process that has ended. */
export function startAgain({command, unit}: Started, {usual, machine}: ProcessPlace): string {
  return on(machine, unit === undefined ? commandLine(command, usual) : `systemctl start ${unit}`)
}

function commandLine(recorded: string | undefined, usual: string): string {
  return recorded === undefined ? usual : `vearchctl ${recorded}`
}

/**
 * For a process that does not answer. It has its ports and its data directories until it ends, and may be unable to end by itself;
 * what it acknowledged is on disk. Without a process id, `node start` names the process that is in the way.
 */
export function endAndStartAgain(started: Started, place: ProcessPlace): string {
  const {command, unit, pid} = started
  if (unit !== undefined) return on(place.machine, `systemctl restart ${unit}`)
  if (place.port !== undefined) return on(place.machine, `fuser -k ${place.port}/tcp; ${place.usual}`)
  if (pid === undefined) return startAgain(started, place)
  const kill = killCommand(pid)
  // The process that started several of them starts this one again.
  return on(place.machine, startsSeveral(command) ? kill : `${kill}; ${commandLine(command, place.usual)}`)
}

/** Kills the process only if it is still a node, because its id may have been reused. The commands in `first` must succeed before. */
export function killCommand(pid: number, ...first: readonly string[]): string {
  return [`ps -o args= -p ${pid} | grep -q 'node start'`, ...first, `kill -9 ${pid}`].join(' && ')
}

/** Shows the program that listens at a port of a process which has ended. */
export function portHolder(port: number, machine: string): string {
  return on(machine, `ss -ltnp 'sport = :${port}'`)
}

/** The command for a master or router that does not answer at its address, by what is known of its process. */
export function nextForSilentProcess(
  noAnswer: NoAnswer,
  address: string,
  started: Started,
  place: ProcessPlace,
): string {
  if (noAnswer.detail.includes(expiredCertificate)) return 'vearchctl doctor explain VC152'
  if (isTlsMismatch(noAnswer)) return 'vearchctl config show'
  if (noAnswer.isTaken === true) return portHolder(addressIn(address).port, place.machine)
  const isFrozen = isThere(noAnswer) && noAnswer.wasAskedAgain === true
  return (isFrozen ? endAndStartAgain : startAgain)(started, place)
}

export function on(machine: string, command: string): string {
  return machine === '' ? command : `${command}  # on ${machine}`
}
