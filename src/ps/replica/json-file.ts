import {encodeJson} from '../../entity/json.js'
import {type Disk, writeFileAtomic} from '../../env/disk.js'

/** Replaces the file atomically; it is durable on return. */
export function writeJson(disk: Disk, path: string, value: unknown): Promise<void> {
  return writeFileAtomic(disk, path, encodeJson(value))
}
