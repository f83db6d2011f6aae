/**
 * The memory that this process may use, and how much of it is free. Everything that judges or shows memory asks here.
 *
 * Memory counts as used only if the system cannot reclaim it. The page cache grows until it fills any limit, and is reclaimed on
 * demand. `process.availableMemory()` counts it as used in a control group, and on macOS, where the libuv of Node.js 20
 * reports only the pages that hold nothing at all.
 */
import {execFile} from 'node:child_process'
import {readFileSync} from 'node:fs'
import {freemem, totalmem} from 'node:os'
import {childEnvironment} from './child-environment.js'
import {groupRooms, type ReadText, type Room} from './control-groups.js'

export interface MachineMemory {
  /** The memory of the machine, or the lowest limit of the control groups that the process is in. */
  totalBytes(): number
  /** `free` is the least that the machine or any of those groups has left. */
  room(): Promise<Room>
  /** What this process alone uses, without the files that it has mapped. */
  ownBytes(): number
}

/** What the operating system tells. */
export interface MemorySources {
  readonly platform: NodeJS.Platform
  readonly read: ReadText
  /** The output of `vm_stat` on macOS; empty if it fails. */
  vmStat(): Promise<string>
  /** As Node.js reports them. */
  totalBytes(): number
  freeBytes(): number
  residentBytes(): number
}

export function memoryFrom(sources: MemorySources): MachineMemory {
  const {platform, read} = sources
  const lowestLimit = (groups: readonly Room[]) => Math.min(sources.totalBytes(), ...groups.map(({total}) => total))
  const machineFree = async () => {
    if (platform !== 'darwin') return kibibytes(read('/proc/meminfo'), 'MemAvailable') ?? sources.freeBytes()
    return sources.totalBytes() - (usedOnMacOs(await sources.vmStat()) ?? sources.residentBytes())
  }
  return {
    totalBytes: () => lowestLimit(groupRooms(read)),
    async room() {
      const groups = groupRooms(read)
      const total = lowestLimit(groups)
      return {total, free: Math.max(0, Math.min(total, await machineFree(), ...groups.map(({free}) => free)))}
    },
    ownBytes: () => sources.residentBytes() - (kibibytes(read('/proc/self/status'), 'RssFile') ?? 0),
  }
}

/** In bytes, from a line such as `MemAvailable:  123 kB`. */
function kibibytes(text: string, name: string): number | null {
  const [, value] = new RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(text) ?? []
  return value === undefined ? null : Number(value) * 1024
}

/** The memory of programs, of the kernel, and what is compressed; null if the text lacks a figure. */
function usedOnMacOs(vmStat: string): number | null {
  const figure = (label: string) => Number(new RegExp(`${label}:?\\s+(\\d+)`).exec(vmStat)?.[1])
  const ofPrograms = figure('Anonymous pages') - figure('Pages purgeable')
  const pages = ofPrograms + figure('Pages wired down') + figure('Pages occupied by compressor')
  const bytes = pages * figure('page size of')
  return Number.isNaN(bytes) ? null : bytes
}

const vmStatTimeoutMs = 2_000

export const systemMemory: MachineMemory = memoryFrom({
  platform: process.platform,
  // These files are in the kernel's memory, so reading them does not wait for a disk.
  read(path) {
    try {
      return readFileSync(path, 'utf8')
    } catch {
      return ''
    }
  },
  vmStat: () =>
    new Promise((resolve) => {
      const options = {timeout: vmStatTimeoutMs, env: childEnvironment()}
      execFile('/usr/bin/vm_stat', options, (_, output) => resolve(output))
    }),
  totalBytes: totalmem,
  freeBytes: freemem,
  residentBytes: () => process.memoryUsage.rss(),
})
