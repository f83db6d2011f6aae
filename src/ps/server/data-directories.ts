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
        if (!(await this.disk.exists(path))) made.push(path)
        this.#locks.push(await this.disk.lock(path))
      }
    } catch (thrown) {
      await this.release()
      for (const path of made) if (await this.disk.exists(path)) await this.disk.remove(path)
      throw thrown
    }
  }

  /** Idempotent. */
  async release(): Promise<void> {
    for (const lock of this.#locks.splice(0)) await lock.release()
  }
}
