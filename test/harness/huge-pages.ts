import {existsSync, readFileSync} from 'node:fs'

const setting = '/sys/kernel/mm/transparent_hugepage/enabled'
export const givesHugePagesOnRequest = existsSync(setting) && readFileSync(setting).includes('[madvise]')

/** The sizes in bytes of the mappings that have asked for huge pages, from the text of `/proc/PID/smaps`. */
export function advisedSizes(smaps: string): number[] {
  const mappings = [...smaps.matchAll(/^Size: +(\d+) kB[\s\S]*?^VmFlags:(.*)/gm)]
  return mappings.filter(([, , flags]) => flags?.includes(' hg')).map(([, size]) => Number(size) * 1024)
}
