import {requireTime} from '../../src/admin/session/time-word.js'
import {carryOutTask, type RequestedTask, restoreRequest} from '../../src/admin/topics/backup/backup-requests.js'
import {backedUpSpaces, unrestorable} from '../../src/admin/topics/backup/list-backups.js'
import {namedStorage} from '../../src/admin/topics/backup/storage.js'
import type {BackupTaskRow} from '../../src/admin/topics/backup/task-row.js'
import {vearchVersion} from '../../src/admin/topics/backup/vearch-tasks.js'
import {listDbs} from '../../src/admin/topics/entities/db-row.js'
import {createDb} from '../../src/admin/topics/entities/requests.js'
import {listSpaces, type SpaceName, type SpaceRow, spaceNamed} from '../../src/admin/topics/entities/space-row.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {storageFlags} from '../../src/cli/flags/storage-flags.js'
import {notify} from '../../src/cli/output/output.js'
import {taskProgress, tellNotBegun} from '../../src/cli/output/task-progress.js'
import {string} from '../../src/cli/parameters/args.js'
import {integer, string as text} from '../../src/cli/parameters/flags.js'
import {backupTaskView} from '../../src/cli/views/document-backup-view.js'
import {isoTime} from '../../src/entity/date.js'
import {sentence, type Text} from '../../src/entity/sentence.js'
import {isBeingCreated} from '../../src/entity/space.js'
import {type CodedError, misuse, tolerating} from '../../src/errors/coded-error.js'

export default class BackupRestore extends BaseCommand<typeof BackupRestore> {
  static override summary = 'Restore a space, or all spaces of a db, from a backup of its documents.'
  static override description =
    `Makes a new space, and its db if there is none. An existing space is never overwritten: choose another name with --as. The space answers when all its replicas have their documents; if the restore fails, the space is removed.

With --at, the log that a schedule has shipped leads from a backup to that second: the space has every write that was acknowledged before it, and none that was sent after it. backup list tells which times are possible.

For a backup of another cluster, name that cluster with --of-cluster.`
  static override examples = [
    '<%= config.bin %> backup restore web/images --from /mnt/backups --as web/images2',
    '<%= config.bin %> backup restore web/images --from /mnt/backups --as web/images2 --at 14:02:30',
    '<%= config.bin %> backup restore web/images --from s3://backups/prod --of-cluster prod --replicas 1',
  ]
  static override args = {name: string({description: 'DB/SPACE or DB that was backed up', required: true})}
  static override flags = {
    from: text({description: 'directory, or s3://BUCKET/PREFIX', helpValue: 'STORAGE', required: true}),
    ...storageFlags,
    'of-cluster': text({description: 'cluster that made the backup; default: this one', helpValue: 'NAME'}),
    'backup-version': text({description: 'version of the backup; default: the newest', helpValue: 'VERSION'}),
    at: text({description: 'restore to this second: 2h-ago, 14:02:30, 2026-08-01T14:02:30Z', helpValue: 'TIME'}),
    as: text({description: 'name of the new space or db; default: as before', helpValue: 'DB/SPACE'}),
    replicas: integer({description: 'replicas of each partition; default: as before', min: 1, max: 255}),
  }

  protected override timeoutMs = 60_000

  async run() {
    const {from, 'of-cluster': cluster, 'backup-version': version, replicas} = this.flags
    const storage = await namedStorage(from, this.flags, this.env, this.environment)
    const {store} = storage
    const {requestPlan, sendRequests} = await import('../../src/admin/topics/entities/master-request.js')
    const at =
      this.flags.at === undefined ? undefined : Math.floor(requireTime(this.flags.at, this.env.clock.wallMs()) / 1_000)
    const {db, wanted, present, unfinished} = this.args.name.includes('/')
      ? this.#oneSpace()
      : await this.#wholeDb(store)
    const {rows: dbs} = await listDbs(await this.session.reading())
    const first = dbs.some(({name}) => name === db) ? [] : [{...createDb(db), action: 'backup restore'}]
    const tasks: RequestedTask[] = []
    const refusals: CodedError[] = []
    const needsVersion = storage.isPlainBucket && (await this.session.isVearch())
    for (const {source, space} of wanted) {
      const stored = {...source, cluster: cluster ?? (await this.session.cluster()), version: version ?? null}
      // Of a whole db, a space that did not exist at that time must not keep the others from being restored.
      const refusal = at === undefined || wanted.length === 1 ? null : await unrestorable(store, stored, at)
      if (refusal !== null) {
        refusals.push(refusal)
        continue
      }
      const chosen = {
        cluster,
        source,
        replicas,
        at,
        version: needsVersion ? await vearchVersion(store, stored) : version,
      }
      tasks.push({space, storage, request: restoreRequest(space, storage, chosen)})
    }
    if (tasks.length === 0 && refusals.length > 0) throw refusals[0]
    const plan = {...requestPlan([...first, ...tasks.map(({request}) => request)]), needsApproval: false}
    return this.carryOut(plan, async (writer) => {
      const tell = (news: Text) => notify(this.words.translate(news))
      if (at !== undefined) tell(sentence`restoring to ${isoTime(at)}`)
      // Another restore may have created the db meanwhile.
      await sendRequests(this.session, writer, first).catch(tolerating('DB_EXIST', null))
      const rows: BackupTaskRow[] = []
      try {
        for (const task of tasks) rows.push(await carryOutTask(this.session, writer, task, taskProgress, tell))
      } finally {
        tellNotBegun(
          tasks.slice(rows.length).map(({space}) => space),
          this.words,
        )
      }
      if (at === undefined && rows.some((row) => row.version !== rows[0]?.version))
        tell(sentence`the spaces come from backups of different times, and may include one that was deleted since`)
      const warnings = present.map(({name, record}) =>
        isBeingCreated(record)
          ? sentence`space ${`${db}/${name}`} is still being restored or created; see vearchctl tasks list`
          : sentence`space ${`${db}/${name}`} exists already, and was not restored`,
      )
      const older = rows.flatMap(({space, version, logUntil}) =>
        logUntil === undefined
          ? []
          : sentence`${space} lacks the writes since backup ${version}; to get them from the shipped log, restore with --at ${logUntil}`,
      )
      return {
        rows,
        source: store.place,
        warnings: [...older, ...unfinished, ...warnings, ...refusals.map(({detail}) => detail)],
        view: backupTaskView,
      }
    })
  }

  #oneSpace(): Restored {
    const [source, space] = [spaceNamed(this.args.name), spaceNamed(this.flags.as ?? this.args.name)]
    return {db: space.db, wanted: [{source, space}], present: [], unfinished: []}
  }

  /** Spaces that exist are left out, so the same command continues a restore that was interrupted. */
  async #wholeDb(store: Parameters<typeof backedUpSpaces>[0]): Promise<Restored> {
    const meta = await this.session.reading()
    const {name} = this.args
    const {as: db = name, 'of-cluster': cluster = meta.keys.cluster, 'backup-version': version = null} = this.flags
    if (db.includes('/')) throw misuse(sentence`--as ${db} names a space, but a whole db is restored`)
    const ofDb = {cluster, db: name, space: null, version}
    const {spaces: chosen, unfinished} = await backedUpSpaces(store, ofDb)
    const all = version === null ? chosen : (await backedUpSpaces(store, {...ofDb, version: null})).spaces
    // No warning: a space that was made later, or deleted before, lacks this version without any fault.
    for (const space of all.filter((one) => !chosen.includes(one) && !unfinished.has(one)))
      notify(this.words.translate(sentence`space ${space} has no backup ${version}, and is left out`))
    const sources = chosen.map(spaceNamed)
    const {rows} = await listSpaces(meta, db)
    const isPresent = ({space}: SpaceName) => rows.some(({name}) => name === space)
    return {
      db,
      wanted: sources.filter((source) => !isPresent(source)).map((source) => ({source, space: {...source, db}})),
      present: sources.flatMap(({space}) => rows.filter(({name}) => name === space)),
      unfinished: [...unfinished.values()],
    }
  }
}

interface Restored {
  readonly db: string
  readonly wanted: readonly {readonly source: SpaceName; readonly space: SpaceName}[]
  /** The spaces that have a backup and exist. */
  readonly present: readonly SpaceRow[]
  /** The warnings about spaces that are left out, because their backup is not complete. */
  readonly unfinished: readonly Text[]
}
