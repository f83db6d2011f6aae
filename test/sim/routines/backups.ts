/**
 * P16: under a schedule, a restore to a second gives the space as the clients' history has it at that second. What the storage
 * offered to restore stays so for `keep_seconds`, older backups and their log go, and after the faults the log catches up.
 *
 * The storage is a directory that all hosts share. It is sometimes full or slow, or fails a sync.
 */
import {backupNames, readListedBackup} from '../../../src/backup/backup-catalogue.js'
import {logOf} from '../../../src/backup/backup-layout.js'
import {DirectoryStore} from '../../../src/backup/directory-store.js'
import {readLogIndex, restorablePeriods} from '../../../src/backup/log/log-index.js'
import type {SpaceBackup} from '../../../src/entity/backup.js'
import {errorCodes} from '../../../src/errors/codes.js'
import type {BackupProgress} from '../../../src/master/backup/backup-tasks.js'
import {byKey, type History} from '../../check/history.js'
import {checkLedger} from '../../check/ledger.js'
import {Client} from '../client.js'
import {clusterName, startWallMs} from '../cluster.js'
import {sharedDirectory} from '../disk.js'
import {type Routine, type RoutineParts, within} from './routine.js'

const source = {cluster: clusterName, db: 'db', space: 'space1'}
const schedulePath = '/backup/dbs/db/spaces/space1/schedule'
const everySeconds = 10
const catchUpMs = 90_000
const restoreMs = 30_000
const finalRestores = 4

export class BackupsRoutine implements Routine {
  readonly #store: DirectoryStore
  readonly #keepSeconds: number
  readonly #skewMs: number
  /** Every second that the storage has offered to restore. */
  readonly #offered = new Set<number>()
  readonly #restored: string[] = []
  /** The restore that runs beside the steps. */
  #restoring: Promise<unknown> | null = null

  constructor(private readonly parts: RoutineParts) {
    const {cluster, random, runConfig} = parts
    const disk = cluster.sharedDisk.of(cluster.clientProcess)
    this.#store = new DirectoryStore({kind: 'directory', path: sharedDirectory}, {disk, random})
    this.#keepSeconds = random.pick([15, 40])
    this.#skewMs = runConfig.clockSkewMs ?? 0
  }

  async prepare(): Promise<void> {
    const periods = {every_seconds: everySeconds, keep_seconds: this.#keepSeconds}
    const log_seconds = this.parts.random.pick([1, 3])
    await this.parts.api.insist('master', `PUT ${schedulePath}`, {directory: sharedDirectory, ...periods, log_seconds})
  }

  async step(): Promise<void> {
    const {clock, random, cluster} = this.parts
    const {sharedDisk} = cluster
    const fault = random.below(20)
    if (fault === 0) sharedDisk.addFullFault()
    if (fault === 1) sharedDisk.slowUs += 300_000
    if (fault === 2) sharedDisk.failNextSync()
    await clock.sleep(random.between(500, 2_500))
    if (fault === 0) sharedDisk.removeFullFault()
    if (fault === 1) sharedDisk.slowUs -= 300_000
    const recent = (await this.#restorable()).slice(-everySeconds)
    if (recent.length === 0 || this.#restoring !== null || !random.chance(0.3)) return
    this.#restoring = this.#restore(random.pick(recent)).finally(() => (this.#restoring = null))
  }

  async check(): Promise<void> {
    const {api, clock, random, broken} = this.parts
    await this.#restoring
    const healed = this.#now
    if (!(await within(clock, catchUpMs, async () => (await this.#restorable()).some((at) => at >= healed))))
      return broken('the log did not catch up', `it reaches ${(await this.#restorable()).at(-1)}, not ${healed}`)
    const whileFaulty = (await this.#restorable()).filter((at) => at <= healed)
    let expired: string[] = []
    const isTidy = async () => {
      expired = await this.#expired()
      return expired.length === 0
    }
    if (!(await within(clock, catchUpMs, isTidy))) return broken('expired backups stay', expired.join(', '))
    await api.insist('master', `DELETE ${schedulePath}`, undefined, [errorCodes.PARAM_ERROR.code])
    await clock.sleep(5_000)
    // The ends of a period are next to a hole, a backup or a deletion.
    const seconds = await this.#restorable()
    const ends = seconds.filter((at) => !seconds.includes(at - 1) || !seconds.includes(at + 1))
    const others = random.shuffled(whileFaulty.filter((at) => seconds.includes(at))).slice(0, 1)
    for (const at of [...random.shuffled(ends).slice(0, finalRestores), ...others]) {
      const failure = await this.#restore(at)
      if (failure !== null) return broken('a second that is offered cannot be restored', `${at}: ${failure}`)
    }
    for (const space of this.#restored)
      await api.insist('master', `DELETE /dbs/db/spaces/${space}`, undefined, [errorCodes.SPACE_NOT_EXIST.code])
  }

  get #now(): number {
    return Math.floor(this.parts.clock.wallMs() / 1_000)
  }

  /** The oldest first. */
  async #backups(): Promise<SpaceBackup[]> {
    const names = await backupNames(this.#store, source)
    const backups = await Promise.all(names.map((name) => readListedBackup(this.#store, name)))
    return backups.flatMap((backup) => backup ?? []).sort((a, b) => a.ended - b.ended)
  }

  /** The seconds that the storage offers, in their order. Checks that none has gone before its time. */
  async #restorable(): Promise<number[]> {
    const runs = await readLogIndex(this.#store, source)
    const periods = (await this.#backups()).flatMap((backup) => restorablePeriods(backup, runs))
    const seconds = new Set(periods.flatMap(([from, to]) => Array.from({length: to - from + 1}, (_, at) => from + at)))
    const keptFrom = this.#now - this.#keepSeconds + this.#skewMs / 1_000
    const gone = [...this.#offered].filter((at) => at >= keptFrom && !seconds.has(at))
    if (gone.length > 0) this.parts.broken('seconds that are to be kept are gone', `${gone} at ${this.#now}`)
    for (const at of seconds) this.#offered.add(at)
    return [...seconds].sort((a, b) => a - b)
  }

  /** What the last removal should have taken: all before the last backup that was too old when the newest one ended. */
  async #expired(): Promise<string[]> {
    const backups = await this.#backups()
    const keptFromMs = (backups.at(-1)?.ended ?? 0) - (this.#keepSeconds + 1) * 1_000 - 2 * this.#skewMs
    const old = backups.filter(({ended}) => ended < keptFromMs)
    if (old.length === 0) return []
    const isCovered = (key: string) => {
      const [, partition, last] = /\/(\d+)\/\d+-(\d+)-\d+$/.exec(key) ?? []
      return old[0]?.partitions.some(
        (one) => one.partition_id === Number(partition) && Number(last) < one.applied_index,
      )
    }
    const chunks = (await this.#store.keys(logOf(source))).filter(isCovered)
    return [...old.slice(0, -1).map(({version_id}) => version_id), ...chunks]
  }

  /** Restores to the second, and compares the documents with the history. Returns why that was not possible, or null. */
  async #restore(at: number): Promise<string | null> {
    const {api, clock, cluster, trace, history, broken} = this.parts
    const space = `restored${this.#restored.length + 1}`
    this.#restored.push(space)
    const request = {
      command: 'restore',
      directory: sharedDirectory,
      source_space_name: source.space,
      replica_num: 1,
      at,
    }
    const begun = await api.send(api.any('master'), `POST /backup/dbs/db/spaces/${space}`, request)
    if (begun.code !== 0) return begun.msg ?? 'no answer'
    let progress: BackupProgress | undefined
    await within(clock, restoreMs, async () => {
      const line = `GET /restore/dbs/db/spaces/${space}/progress` as const
      progress = (await api.send<BackupProgress>(api.any('master'), line)).data
      return progress !== undefined && progress.status !== 'running'
    })
    if (progress?.status !== 'completed') return JSON.stringify(progress ?? 'no answer')
    const client = new Client(cluster.sender(0), {db_name: 'db', space_name: space}, 2_000, (id, detail) =>
      broken('a restored document is damaged', `${id}: ${detail}`),
    )
    const before = historyAt(history(), at * 1_000 - startWallMs, this.#skewMs)
    const reads = await Promise.all(
      [...byKey(before).values()].map(async ({key}) => {
        for (let tries = 0; tries < 5; tries += 1) {
          const read = await client.get(key.id)
          if (read.outcome === 'ok') return [{key, value: read.found}]
          await clock.sleep(1_000)
        }
        return null
      }),
    )
    if (reads.includes(null)) return 'its documents cannot be read'
    const [first] = checkLedger(
      before,
      reads.flatMap((read) => read ?? []),
    ).violations
    if (first !== undefined) broken('a restored space differs from the history', `second ${at}: ${first.message}`)
    trace.log(clock.nowMs(), 'routine', 'restore.compared', {at, documents: reads.length})
    return null
  }
}

/** The writes as a restore to this time must have them: later ones did not happen, and those around it may have. */
function historyAt(history: History, atMs: number, skewMs: number): History {
  const [fromUs, toUs] = [(atMs - skewMs) * 1_000, (atMs + skewMs) * 1_000]
  return history
    .filter(({kind}) => kind !== 'get')
    .map((write) => {
      if (write.invokedAt >= toUs)
        return {...write, outcome: 'rejected', returnedAt: write.returnedAt ?? write.invokedAt}
      return write.outcome === 'ok' && (write.returnedAt ?? 0) >= fromUs ? {...write, outcome: 'unknown'} : write
    })
}
