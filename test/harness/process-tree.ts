/** A server's process together with its children, such as the process of its engines. */
import {spawnSync} from 'node:child_process'

export function childrenOf(pid: number | undefined): number[] {
  return numbersFrom('pgrep', ['-P', String(pid)])
}

/** The resident memory of the process and its children. Pages that they share count for each of them. */
export function residentKiB(pid: number | undefined): number {
  const sizes = numbersFrom('ps', ['-o', 'rss=', '-p', [pid, ...childrenOf(pid)].join(',')])
  return sizes.reduce((sum, size) => sum + size, 0)
}

function numbersFrom(program: string, args: readonly string[]): number[] {
  return (spawnSync(program, args, {encoding: 'utf8'}).stdout.match(/\d+/g) ?? []).map(Number)
}
