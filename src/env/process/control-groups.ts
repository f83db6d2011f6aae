/**
 * The memory limits of Linux cgroups, v1 and v2. A process is limited by its own cgroup and by every ancestor: a container by its
 * pod, a service by its slice.
 */
import {posix} from 'node:path'

/** In bytes. */
export interface Room {
  readonly total: number
  readonly free: number
}

/** Returns an empty text if the file cannot be read. */
export type ReadText = (path: string) => string

/** Version 1 writes "no limit" as a number near 2^63. */
const limitBytesMax = 2 ** 62

/** The limit of each group that has one, and what is left of it if the page cache is reclaimed. */
export function groupRooms(read: ReadText): readonly Room[] {
  const groups = read('/proc/self/cgroup')
  // If both versions are mounted, the memory controller belongs to v1 if v1 lists it.
  const [, ofFirst] = /^\d+:(?:[^:\n]*,)?memory(?:,[^:\n]*)?:(.*)$/m.exec(groups) ?? []
  const [, ofSecond] = /^0::(.*)$/m.exec(groups) ?? []
  const [version, group] = ofFirst === undefined ? [second, ofSecond] : [first, ofFirst]
  if (group === undefined) return []
  return directoriesOf(group, version, read('/proc/self/mountinfo')).flatMap((directory) => {
    const file = (name: string) => read(posix.join(directory, `memory.${name}`))
    const total = Math.min(...version.limits(file).filter((limit) => limit > 0 && limit < limitBytesMax))
    return Number.isFinite(total) ? [{total, free: total - version.usedBytes(file)}] : []
  })
}

interface Version {
  /** Matches what follows the separator in a line of `mountinfo`: type, source and options. */
  readonly mount: RegExp
  /** `file` reads a file of the group, whose name is given without `memory.`. */
  limits(file: ReadText): readonly number[]
  usedBytes(file: ReadText): number
}

const first: Version = {
  mount: /^cgroup \S+ (?:\S*,)?memory(?:,|$)/,
  // The second value includes the limits of ancestor cgroups, which a container cannot see.
  limits: (file) => [Number(file('limit_in_bytes')), sum(file('stat'), ['hierarchical_memory_limit'])],
  // `usage_in_bytes` includes kernel caches, whose size v1 does not report, so it is only the fallback.
  usedBytes: (file) =>
    sum(file('stat'), ['total_active_anon', 'total_inactive_anon', 'total_unevictable']) ||
    Number(file('usage_in_bytes')),
}

const second: Version = {
  mount: /^cgroup2 /,
  // Above `high`, the kernel throttles the process severely.
  limits: (file) => [Number(file('max')), Number(file('high'))],
  // The figure `file` is not used, because it includes tmpfs and shared memory, which cannot be reclaimed.
  usedBytes: (file) =>
    Number(file('current')) - sum(file('stat'), ['active_file', 'inactive_file', 'slab_reclaimable']),
}

function sum(stat: string, names: readonly string[]): number {
  const lines = stat.split('\n').map((line) => line.split(' '))
  return lines.reduce((total, [name = '', value]) => total + (names.includes(name) ? Number(value) : 0), 0)
}

/** The directories of a cgroup and of its ancestors, as far as they are mounted. */
function directoriesOf(group: string, version: Version, mountInfo: string): readonly string[] {
  const mounts = mountInfo.split('\n').flatMap((line) => {
    const [place = '', kind = ''] = line.split(' - ')
    const [, , , root = '', point = ''] = place.split(' ').map(unescaped)
    return version.mount.test(kind) ? [{point, below: posix.relative(root, group).split('/').filter(Boolean)}] : []
  })
  // In a container, the mount root may be the process's own cgroup, although the cgroup's path is not below that root.
  const {point, below = []} = mounts.findLast(({below}) => below[0] !== '..') ?? {point: mounts.at(-1)?.point}
  if (point === undefined) return []
  return [point, ...below.map((_, at) => posix.join(point, ...below.slice(0, at + 1)))]
}

/** `mountinfo` writes blanks and backslashes in octal. */
function unescaped(path: string): string {
  return path.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)))
}
