import {expect, test} from 'vitest'
import {type MemorySources, memoryFrom, systemMemory} from '../../src/env/process/machine-memory.js'

const MiB = 2 ** 20
type Files = Readonly<Record<string, string>>

/** A machine with 16,000 MiB, of which 12,000 are available and only 100 hold nothing at all. */
function machine(files: Files, more: Partial<MemorySources> = {}) {
  const all: Files = {'/proc/meminfo': `MemFree: ${100 * 1024} kB\nMemAvailable:   ${12_000 * 1024} kB\n`, ...files}
  return memoryFrom({
    platform: 'linux',
    read: (path) => all[path] ?? '',
    vmStat: async () => '',
    totalBytes: () => 16_000 * MiB,
    freeBytes: () => 100 * MiB,
    residentBytes: () => 300 * MiB,
    ...more,
  })
}

type Figures = Readonly<Record<string, number | 'max'>>

/** The files of a control group, from figures in MiB. */
function group(path: string, files: Figures, stat: Figures): Files {
  const text = (value: number | 'max') => (value === 'max' ? value : value * MiB)
  const lines = Object.entries(stat).map(([name, value]) => `${name} ${text(value)}\n`)
  const entries = Object.entries(files).map(([name, value]) => [`${path}/memory.${name}`, `${text(value)}\n`])
  return Object.fromEntries([...entries, [`${path}/memory.stat`, lines.join('')]])
}

const v2 = (path: string): Files => ({
  '/proc/self/cgroup': `0::${path}\n`,
  '/proc/self/mountinfo': '20 1 8:1 / / rw - ext4 /dev/sda1 rw\n30 20 0:26 / /cg rw shared:4 - cgroup2 cgroup2 rw\n',
})
const v1 = (path: string, root: string): Files => ({
  '/proc/self/cgroup': `5:cpu,cpuacct:/\n4:memory:${path}\n0::/\n`,
  '/proc/self/mountinfo': `31 20 0:27 / /cpu rw - cgroup cgroup rw,cpu\n32 20 0:28 ${root} /cg rw - cgroup cgroup rw,memory\n`,
})
const cached = {anon: 400, file: 3_500, active_file: 2_000, inactive_file: 1_500, slab_reclaimable: 100}
const cachedV1 = {total_active_anon: 100, total_inactive_anon: 300, total_active_file: 3_500}
const noLimitV1 = 2 ** 43

test.each<[name: string, files: Files, total: number, free: number]>([
  ['Linux without control groups', {}, 16_000, 12_000],
  ['a group without a limit', {...v2('/a'), ...group('/cg/a', {max: 'max', current: 4_000}, cached)}, 16_000, 12_000],
  ['a container full of page cache', {...v2('/'), ...group('/cg', {max: 4_000, current: 4_000}, cached)}, 4_000, 3_600],
  [
    'a container full of tmpfs',
    {...v2('/'), ...group('/cg', {max: 4_000, current: 3_900}, {anon: 400, file: 3_500, shmem: 3_500})},
    4_000,
    100,
  ],
  [
    'a service above its high mark',
    {...v2('/a'), ...group('/cg/a', {max: 4_000, high: 300, current: 4_000}, cached)},
    300,
    0,
  ],
  [
    'a limit on the group above',
    {
      ...v2('/a/b'),
      ...group('/cg/a', {max: 4_000, current: 4_000}, cached),
      ...group('/cg/a/b', {max: 'max', current: 50}, {}),
    },
    4_000,
    3_600,
  ],
  [
    'a group above that others have filled',
    {
      ...v2('/a/b'),
      ...group('/cg/a', {max: 8_000, current: 7_900}, {}),
      ...group('/cg/a/b', {max: 4_000, current: 4_000}, cached),
    },
    4_000,
    100,
  ],
  ['a limit above the machine', {...v2('/'), ...group('/cg', {max: 64_000, current: 4_000}, cached)}, 16_000, 12_000],
  [
    'version 1 on a host',
    {...v1('/a/b', '/'), ...group('/cg/a', {limit_in_bytes: 4_000, usage_in_bytes: 4_000}, cachedV1)},
    4_000,
    3_600,
  ],
  [
    'version 1 without a limit',
    {...v1('/', '/'), ...group('/cg', {limit_in_bytes: noLimitV1}, {total_active_anon: 9_000})},
    16_000,
    12_000,
  ],
  [
    'version 1 in a container whose pod has the limit',
    {
      ...v1('/pod/a\\x2db', '/pod/a\\134x2db'),
      ...group('/cg', {limit_in_bytes: noLimitV1}, {hierarchical_memory_limit: 4_000, ...cachedV1}),
    },
    4_000,
    3_600,
  ],
  [
    'version 1 mounted under another name, without statistics',
    {...v1('/', '/docker/a'), ...group('/cg', {limit_in_bytes: 4_000, usage_in_bytes: 500}, {})},
    4_000,
    3_500,
  ],
])('%s', async (_, files, total, free) => {
  const memory = machine(files)
  expect(await memory.room()).toEqual({total: total * MiB, free: free * MiB})
  expect(memory.totalBytes()).toBe(total * MiB)
})

test('macOS counts programs, the kernel and the compressor, or only this process if vm_stat fails', async () => {
  const pages = (mebibytes: number) => `${mebibytes * 64}.`
  const vmStat = `Mach Virtual Memory Statistics: (page size of 16384 bytes)
Pages free:                    ${pages(100)}
Pages wired down:              ${pages(2_000)}
Pages purgeable:               ${pages(500)}
File-backed pages:             ${pages(8_900)}
Anonymous pages:               ${pages(4_000)}
Pages stored in compressor:    ${pages(3_000)}
Pages occupied by compressor:  ${pages(1_000)}
`
  expect((await machine({}, {platform: 'darwin', vmStat: async () => vmStat}).room()).free).toBe(9_500 * MiB)
  expect((await machine({}, {platform: 'darwin'}).room()).free).toBe(15_700 * MiB)
})

test('the memory of a process is without its mapped files', () => {
  expect(machine({'/proc/self/status': `RssFile:\t  ${50 * 1024} kB\n`}).ownBytes()).toBe(250 * MiB)
})

test('this machine has figures that fit together', async () => {
  const {total, free} = await systemMemory.room()
  expect([free > 0, free < total, systemMemory.ownBytes() > 0]).toEqual([true, true, true])
})
