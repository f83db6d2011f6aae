/** Tasks that run beside their caller, and the first failure among them. A subclass decides how many may run at once. */
export class RunningTasks {
  protected readonly running = new Set<Promise<void>>()
  #failure: {readonly thrown: unknown} | null = null

  /** Resolves when the tasks that are running have ended. */
  async settled(): Promise<void> {
    await Promise.all(this.running)
  }

  throwIfFailed(): void {
    if (this.#failure !== null) throw this.#failure.thrown
  }

  /** Starts `task`. Resolves when it has ended, even if it has failed. */
  run(task: () => Promise<void>): Promise<void> {
    const work = task()
      .catch((thrown: unknown) => {
        this.#failure ??= {thrown}
      })
      .finally(() => this.running.delete(work))
    this.running.add(work)
    return work
  }
}
