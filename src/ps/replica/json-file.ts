import {stringifyJson} from '../../entity/json.js'
import {type Disk, writeFileAtomic} from '../../env/disk.js'

export function encodeJson(value: unknown): Uint8Array {
  return new TextEncoder().encode(stringifyJson(value))
}

/** After a crash the file is either the old or the new one, never a part of it; durable on return. */
export function writeJson(disk: Disk, path: string, value: unknown): Promise<void> {
  return writeFileAtomic(disk, path, encodeJson(value))
}
