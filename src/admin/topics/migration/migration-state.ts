/** What this machine remembers of the migration from one cluster into another. Without it, a run needs `--force=existing` and reads everything. */
import type {Session} from '../../session/session.js'
import {readTransferState, saveTransferState, transferStatePath} from '../documents/transfer-state.js'
import type {RoundProgress} from './document-round.js'

interface Remembered {
  /**
   * What the migration has created in the target, and may therefore change and delete: `space shop/items`, `user ann`. The value is the
   * revision that created the record, so another one of the same name is not mistaken for it; null while it is being created.
   */
  readonly owned: Record<string, number | null>
  /** How far the documents of each space were copied by a run that was interrupted. */
  readonly progress: Record<string, RoundProgress>
  /** For each space whose sides were last found equal, what both reported of their partitions then. */
  readonly equalAt: Record<string, string>
}

export interface MigrationState extends Remembered {
  save(): Promise<void>
}

export async function migrationState(source: Session, target: Session): Promise<MigrationState> {
  const names = await Promise.all([source, target].flatMap((one) => [one.connections.place(), one.cluster()]))
  const path = transferStatePath(target.options.stateDirectory, 'migrations', names.join('\n'))
  const {disk} = target.env
  const {owned = {}, progress = {}, equalAt = {}} = ((await readTransferState(disk, path)) ?? {}) as Partial<Remembered>
  return {owned, progress, equalAt, save: () => saveTransferState(disk, path, {owned, progress, equalAt})}
}
