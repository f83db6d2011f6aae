import type {Disk} from '../../env/disk.js'
import type {DirectoryLock} from '../../env/process/directory-lock.js'

/** The node's data directories, locked for this process. A refused start removes the directories that it created. */
export class DataDirectories {
  readonly #locks: DirectoryLock[] = []

  constructor(
    private readonly disk: Disk,
    readonly paths: readonly string[],
  ) {}

  /** Creates missing directories and locks all of them. Errors: DATA_DIR_UNWRITABLE, DATA_DIR_LOCKED. */
  async take(): Promise<void> {
    const made: string[] = []
    try {
      for (const path of this.paths) {
        const isNew = !(await this.disk.exists(path))
        this.#locks.push(await this.disk.lock(path))
        // Until it is locked, it may be that of a server which starts at the same time.
        if (isNew) made.push(path)
      }
    } catch (thrown) {
      for (const path of made) await this.disk.remove(path).catch(() => {})
      await this.release()
      throw thrown
    }
  }

  /** Idempotent. */
  async release(): Promise<void> {
    for (const lock of this.#locks.splice(0)) await lock.release()
  }
}
