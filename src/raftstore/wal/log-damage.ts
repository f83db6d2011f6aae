/**
 * The groups that a damaged log has cost something, until each of them is whole again. The list is in `damage.json`
 * beside the segments. A group that is in it must not take part in its raft group, because it has forgotten entries that
 * it has acknowledged.
 */
import {join} from 'node:path'
import type {PartitionId} from '../../entity/ids.js'
import type {Disk} from '../../env/disk.js'
import {readSealed, writeSealed} from '../../env/files/sealed-file.js'
import {Turns} from '../../env/tasks/turns.js'
import type {GroupDamage} from './survey.js'

export interface StoredDamage {
  readonly groups: readonly GroupDamage[]
  /** While a repaired log takes the place of the damaged one: see `open-shared-log.ts`. */
  readonly replacing: Replacement | null
}

export interface Replacement {
  /** The damaged segments are those up to this sequence number. */
  readonly upTo: number
  /** The name of the directory that they are kept in. */
  readonly into: string
}

const damageFile = (directory: string) => join(directory, 'damage.json')
/** Exists if a read has found damage that the last start did not notice. */
export const suspectFile = (directory: string) => join(directory, 'suspect')

/** Errors: DATA_CORRUPT, DATA_TOO_NEW. */
export async function readDamage(disk: Disk, directory: string): Promise<StoredDamage> {
  return (await readSealed<StoredDamage>(disk, damageFile(directory))) ?? {groups: [], replacing: null}
}

export function writeDamage(disk: Disk, directory: string, damage: StoredDamage): Promise<void> {
  return writeSealed(disk, damageFile(directory), damage)
}

export class LogDamage {
  readonly #turns = new Turns()
  #groups: ReadonlyMap<number, GroupDamage>
  #isSuspect = false

  constructor(
    private readonly disk: Disk,
    private readonly directory: string,
    groups: readonly GroupDamage[],
  ) {
    this.#groups = new Map(groups.map((damage) => [damage.group, damage]))
  }

  /** Whether every group has everything that it promised. */
  get isHealed(): boolean {
    return this.#groups.size === 0
  }

  /** Returns what the group has lost; null if it has everything that it promised. */
  of(id: PartitionId): GroupDamage | null {
    return this.#groups.get(id) ?? null
  }

  /** The group has everything again, or an operator has accepted the loss. */
  healed(id: PartitionId): Promise<void> {
    return this.#turns.run(async () => {
      if (this.#groups.has(id)) await this.#store([...this.#groups.values()].filter(({group}) => group !== id))
    })
  }

  /** The group lacks the end of its log, which the log itself does not show. */
  cut(group: PartitionId): Promise<void> {
    const damage = {group, lost: [], through: 0, mayLackEntries: true}
    return this.#turns.run(() => this.#store([...this.#groups.values(), damage]))
  }

  async #store(groups: readonly GroupDamage[]): Promise<void> {
    await writeDamage(this.disk, this.directory, {groups, replacing: null})
    this.#groups = new Map(groups.map((damage) => [damage.group, damage]))
  }

  /** Whether damage was found since the start, so that the next start checks every record. */
  get isSuspect(): boolean {
    return this.#isSuspect
  }

  /** A damaged entry was read. Sealed segments are opened without reading their entries, so a start does not notice. */
  async suspect(): Promise<void> {
    if (this.#isSuspect) return
    this.#isSuspect = true
    await (await this.disk.open(suspectFile(this.directory), {create: true})).close()
    await this.disk.syncDirectory(this.directory)
  }
}
