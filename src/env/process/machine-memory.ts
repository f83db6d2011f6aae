/**
 * The memory that this process may use, and how much of it is free. All memory checks and reports use this interface.
 *
 * Memory counts as used only if the system cannot reclaim it. The page cache grows until it fills any limit, and is reclaimed on
 * demand. `process.availableMemory()` counts it as used in a control group.
 */
import {readFileSync} from 'node:fs'
import {freemem, totalmem} from 'node:os'
import {childEnvironment} from './child-environment.js'
import {groupRooms, type ReadText, type Room} from './control-groups.js'

export interface MachineMemory {
  /** The memory of the machine, or the lowest limit of the control groups that the process is in. */
  totalBytes(): number
  /** `free` is the minimum over the machine and those cgroups. */
  room(): Promise<Room>
  /** The resident memory of this process, without file mappings. */
  ownBytes(): number
}

/** The operating system's sources of memory figures. */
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

/** The sum of application, wired and compressed memory in bytes; null if the output lacks one of them. */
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
  async vmStat() {
    const {execFile} = await import('node:child_process')
    const options = {timeout: vmStatTimeoutMs, env: childEnvironment()}
    return new Promise((resolve) => execFile('/usr/bin/vm_stat', options, (_, output) => resolve(output)))
  },
  totalBytes: totalmem,
  freeBytes: freemem,
  residentBytes: () => process.memoryUsage.rss(),
})
