import {listSchedules, scheduleRequest} from '../../src/admin/topics/backup/backup-schedules.js'
import {wantedBackups} from '../../src/admin/topics/backup/list-backups.js'
import {namedStorage} from '../../src/admin/topics/backup/storage.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {storageFlags} from '../../src/cli/flags/storage-flags.js'
import {byteSize, duration} from '../../src/cli/flags/value-flags.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean, string as text} from '../../src/cli/parameters/flags.js'
import {backupScheduleView} from '../../src/cli/views/document-backup-view.js'
import {sentence} from '../../src/entity/sentence.js'
import {misuse} from '../../src/errors/coded-error.js'

const withStorage = {dependsOn: ['to']}
const ofBucket = <Flag>(flag: Flag): Flag => ({...flag, ...withStorage})

export default class BackupSchedule extends RequestCommand<typeof BackupSchedule> {
  static override summary = 'Show, set or remove schedules by which the masters back up spaces.'
  static override description =
    `The masters make the first backup at once, verify each one, and delete those of the schedule that have expired. The log is shipped in between, so that backup restore --at can restore to a second. The schedule of a db covers all its spaces that have none of their own, also later ones.

No keys are stored: for S3, each master and partition server uses its own credentials.`
  static override examples = [
    '<%= config.bin %> backup schedule',
    '<%= config.bin %> backup schedule web --to /mnt/backups --every 6h --keep 14d',
    '<%= config.bin %> backup schedule web --remove',
  ]
  static override args = {name: string({description: 'DB/SPACE or DB; default: all'})}
  static override flags = {
    to: text({description: 'directory, or s3://BUCKET/PREFIX', helpValue: 'STORAGE', exclusive: ['remove']}),
    endpoint: ofBucket(storageFlags.endpoint),
    region: ofBucket(storageFlags.region),
    'virtual-hosted': ofBucket(storageFlags['virtual-hosted']),
    every: duration({description: 'time between two backups; default: 1d', helpValue: '1d', ...withStorage}),
    keep: duration({
      description: 'how far back a restore stays possible; default: 7d',
      helpValue: '7d',
      ...withStorage,
    }),
    'log-every': duration({description: 'time between two shipments of the log; default: 10s', ...withStorage}),
    'no-log': boolean({description: 'do not ship the log', exclusive: ['log-every'], ...withStorage}),
    rate: byteSize({description: 'limit for what each partition server sends, in bytes per second', ...withStorage}),
    remove: boolean({description: 'end the schedule; its backups stay'}),
  }

  async run() {
    const {to, remove, every, keep, 'log-every': logEvery, 'no-log': noLog, rate} = this.flags
    const {db, space} = wantedBackups(this.args.name)
    if (to === undefined && !remove) {
      return shown(await listSchedules(await this.session.reading(), {db, space}), backupScheduleView)
    }
    if (db === null) throw misuse(sentence`name the db or the space of the schedule`)
    const keyless = {...this.environment, AWS_ACCESS_KEY_ID: '', AWS_SECRET_ACCESS_KEY: '', AWS_SESSION_TOKEN: ''}
    const storage = to === undefined ? null : await namedStorage(to, this.flags, this.env, keyless)
    const seconds = (ms: number | undefined) => ms && Math.ceil(ms / 1_000)
    const times = {
      every_seconds: seconds(every),
      keep_seconds: seconds(keep),
      log_seconds: noLog ? 0 : seconds(logEvery),
    }
    const settings = {...times, bytes_per_second: rate}
    // Whoever names only masters or a router may not reach etcd.
    const {conf, etcd, masters, routers} = this.session.target
    const hasEtcd = (conf ?? etcd) !== null || (masters ?? routers) === null
    const meta = hasEtcd ? await this.session.reading() : null
    return this.ask(await scheduleRequest(meta, {db, space}, storage, settings))
  }
}
