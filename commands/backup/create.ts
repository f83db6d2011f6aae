import {named} from '../../src/admin/session/records/records.js'
import {backupRequest, carryOutTask} from '../../src/admin/topics/backup/backup-requests.js'
import {wantedBackups} from '../../src/admin/topics/backup/list-backups.js'
import {namedStorage} from '../../src/admin/topics/backup/storage.js'
import type {BackupTaskRow} from '../../src/admin/topics/backup/task-row.js'
import {listDbs} from '../../src/admin/topics/entities/db-row.js'
import {listSpaces, spaceNamed} from '../../src/admin/topics/entities/space-row.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {storageFlags} from '../../src/cli/flags/storage-flags.js'
import {byteSize} from '../../src/cli/flags/value-flags.js'
import {notify} from '../../src/cli/output/output.js'
import {taskProgress, tellNotBegun} from '../../src/cli/output/task-progress.js'
import {shownRows} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean, string as text} from '../../src/cli/parameters/flags.js'
import {backupTaskView} from '../../src/cli/views/document-backup-view.js'
import {sentence, type Text} from '../../src/entity/sentence.js'
import {isBeingCreated} from '../../src/entity/space.js'
import {notFound} from '../../src/errors/coded-error.js'

export default class BackupCreate extends BaseCommand<typeof BackupCreate> {
  static override summary = 'Back up the documents of a space, or of all spaces of a db.'
  static override description =
    `Writes go on meanwhile. The backup has one state of each partition, with everything that was acknowledged before it began; backup show tells which. Only what has changed since the last backup is stored.

A directory must be shared by all masters and partition servers, at the same path. The backup continues if this command is interrupted: tasks list has the progress.`
  static override examples = [
    '<%= config.bin %> backup create web/images --to /mnt/backups',
    '<%= config.bin %> backup create web --to s3://backups/prod --endpoint http://minio:9000',
    '<%= config.bin %> backup create web/images --to /mnt/backups --rate 50MB',
  ]
  static override args = {name: string({description: 'DB/SPACE or DB', required: true})}
  static override flags = {
    to: text({description: 'directory, or s3://BUCKET/PREFIX', helpValue: 'STORAGE', required: true}),
    ...storageFlags,
    full: boolean({description: 'store everything again, which repairs damaged files of earlier backups'}),
    rate: byteSize({description: 'limit for what each partition server sends, in bytes per second'}),
  }

  protected override timeoutMs = 60_000

  async run() {
    const storage = await namedStorage(this.flags.to, this.flags, this.env, this.environment)
    const {requestPlan} = await import('../../src/admin/topics/entities/master-request.js')
    const spaces = await this.#spaces()
    const how = {isFull: this.flags.full, bytesPerSecond: this.flags.rate}
    const plan = {...requestPlan(spaces.map((space) => backupRequest(space, storage, how))), needsApproval: false}
    return this.carryOut(plan, async (writer) => {
      const rows: BackupTaskRow[] = []
      const tell = (news: Text) => notify(this.words.translate(news))
      try {
        for (const space of spaces) {
          // All spaces of a db get the version of the first, so that they can be restored together.
          const request = backupRequest(space, storage, {...how, version: rows[0]?.version})
          rows.push(await carryOutTask(this.session, writer, {space, request, storage}, taskProgress, tell))
        }
      } finally {
        tellNotBegun(spaces.slice(rows.length), this.words)
      }
      return shownRows(rows, backupTaskView, storage.store.place)
    })
  }

  async #spaces() {
    const {db, space} = wantedBackups(this.args.name)
    if (space !== null) return [spaceNamed(this.args.name)]
    const meta = await this.session.reading()
    // Throws if the db does not exist.
    named((await listDbs(meta)).rows, ({name}) => name === db, {what: `db ${this.args.name}`, meta})
    const {rows} = await listSpaces(meta, db)
    for (const {name} of rows.filter(({record}) => isBeingCreated(record)))
      notify(
        this.words.translate(sentence`space ${`${db}/${name}`} is still being restored or created, and is left out`),
      )
    const created = rows.filter(({record}) => !isBeingCreated(record))
    if (created.length === 0) throw notFound(sentence`db ${db} has no spaces`)
    return created.map(({db, name}) => ({db, space: name}))
  }
}
