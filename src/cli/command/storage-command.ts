import {isAbsolute} from 'node:path'
import {CommandDeadline} from '../../admin/session/deadline.js'
import {type NamedStorage, namedStorage, type StorageFlags} from '../../admin/topics/backup/storage.js'
import type {ObjectStore} from '../../backup/object-calls.js'
import {sentence} from '../../entity/sentence.js'
import {notifyWarning} from '../output/output.js'
import type {Parameters} from '../parameters/usual-line.js'
import {BaseCommand} from './base-command.js'

/** A command that reads a storage of backups and needs no cluster. It has a time limit only if `--timeout` was given. */
export abstract class StorageCommand<C extends Parameters> extends BaseCommand<C> {
  protected async read<T>(
    flags: StorageFlags & {readonly from: string},
    work: (store: ObjectStore, signal: AbortSignal) => Promise<T>,
  ) {
    const {timeout} = this.globals
    const deadline = timeout === undefined ? null : new CommandDeadline(this.env.clock, timeout, () => flags.from)
    const signal = deadline === null ? this.interrupt : AbortSignal.any([this.interrupt, deadline.signal])
    const read = async ({store, address}: NamedStorage) => {
      const isDirectory = isAbsolute(address)
      // A missing directory is only a warning, because the first backup creates it. One that cannot be read fails in `work`.
      if (isDirectory && !(await this.env.disk.exists(address).catch(() => true)))
        notifyWarning(this.words, sentence`directory ${address} does not exist`)
      return work(store, signal)
    }
    const named = namedStorage(flags.from, flags, {...this.env, signal}, this.environment)
    const result = await named.then(read).finally(() => deadline?.cancel())
    // A listing turns an aborted read into a row with an error, which would hide the timeout or the interrupt.
    signal.throwIfAborted()
    return result
  }
}
