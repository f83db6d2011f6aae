/**
 * Reserved disk space for the WAL, so that replicas can be moved off a full disk. A replica can leave its server only after the
 * membership change is in the log, which a completely full disk would prevent for ever. So the server keeps a ballast file that it
 * can delete then. A change needs a leader, and a leader may need this server's vote, so there is a second file for votes.
 */
import {join} from 'node:path'
import {writeSynced} from '../../env/disk.js'
import type {Env} from '../../env/env.js'
import {raftDirectory} from './node-identity.js'

const reserveBytes = 256 * 1_024
/** With less free space, the reserve is not created yet. */
const freeBytesMin = 16 * reserveBytes

export class LogReserve {
  readonly #directory: string
  readonly #path: string

  /** `root` is the first data directory. */
  constructor(
    private readonly env: Pick<Env, 'disk' | 'log'>,
    root: string,
    name: 'reserve' | 'reserve-votes',
  ) {
    this.#directory = raftDirectory(root)
    this.#path = join(this.#directory, name)
  }

  /** Writes the file if it is missing and there is room for it. */
  async keep(): Promise<void> {
    const {disk} = this.env
    if (!(await disk.exists(this.#directory)) || (await disk.exists(this.#path))) return
    if ((await disk.space(this.#directory)).freeBytes < freeBytesMin) return
    await writeSynced(disk, this.#path, incompressible(reserveBytes))
  }

  /** Deletes the file if the disk is full. */
  async release(): Promise<void> {
    const {disk, log} = this.env
    if (!(await disk.exists(this.#path)) || (await disk.space(this.#directory)).freeBytes >= reserveBytes) return
    await disk.remove(this.#path)
    log.warn('ps.log.reserve.released', {path: this.#path, bytes: reserveBytes})
  }
}

/** Some file systems compress zeros or store them as holes. */
function incompressible(count: number): Uint8Array {
  const bytes = new Uint8Array(count)
  let state = 1
  for (let at = 0; at < count; at++) {
    state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fff_ffff
    bytes[at] = state >> 16
  }
  return bytes
}
