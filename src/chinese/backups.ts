/** What backups and restores of documents say. */
export const backupsChinese = {
  '{} is not a storage': '{0} 不是存储位置',
  'examples: /mnt/backups, s3://BUCKET/PREFIX': '例如：/mnt/backups, s3://BUCKET/PREFIX',
  'write it as http://HOST:PORT or https://HOST, without a path or a password':
    '请写成 http://HOST:PORT 或 https://HOST，不含路径和密码',
  'db {} has no spaces': '数据库 {0} 没有空间',
  'space {} is still being restored or created; see vearchctl tasks list':
    '空间 {0} 仍在恢复或创建中；请查看 vearchctl tasks list',
  'backup {} of {} cannot be restored: it is still running, did not complete, or has lost its record':
    '{1} 的备份 {0} 无法恢复：它仍在进行、未完成，或其记录已丢失',
  '--endpoint {} is not an address': '--endpoint {0} 不是地址',
  'there are no credentials for {}': '没有 {0} 的凭证',
  'set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or name a file with --credentials':
    '请设置 AWS_ACCESS_KEY_ID 和 AWS_SECRET_ACCESS_KEY，或用 --credentials 指定文件',
  'no backup in {}': '{0} 中没有备份',
  'no backup of {} in {}': '{1} 中没有 {0} 的备份',
  'to see what is there: vearchctl backup list --from …': '查看已有的备份：vearchctl backup list --from …',
  'the {} of {}/{} has failed: {}': '{1}/{2} 的 {0} 失败：{3}',
  'vearchctl node list shows the servers that are down; repeat the command when enough are up, or restore fewer replicas: --replicas 1':
    'vearchctl node list 显示已宕机的服务器；待足够的服务器运行后请重试该命令，或恢复较少的副本：--replicas 1',
  'vearchctl backup verify --from {} tells which versions are whole; name one with --backup-version':
    'vearchctl backup verify --from {0} 会指出哪些版本是完整的；请用 --backup-version 指定一个',
  'this command has stopped, but the {} of {}/{} goes on in the cluster':
    '本命令已停止，但 {1}/{2} 的 {0} 仍在集群中继续',
  'waiting, because {}': '正在等待，因为 {0}',
  'stopped waiting: {}': '已停止等待：{0}',
  'nothing was begun for this space; vearchctl tasks list shows what runs, and tasks cancel ends it':
    '没有对该空间开始任何操作；vearchctl tasks list 显示正在运行的任务，tasks cancel 可以结束它',
  'to remove what it has stored: vearchctl backup delete {} --from {}':
    '删除它已存储的内容：vearchctl backup delete {0} --from {1}',
  'the master has stopped, so the backup begins again': 'master 已停止，备份将重新开始',
  'the master has stopped, so the restore begins again; the first attempt may leave copies in quarantine, which vearchctl partitions quarantine clear shows and deletes':
    'master 已停止，恢复将重新开始；上一次尝试可能在隔离区留下副本，可用 vearchctl partitions quarantine clear 查看并删除',
  'make room on that server or add servers, or restore fewer replicas: --replicas 1':
    '请在该服务器上腾出空间或增加服务器，或恢复较少的副本：--replicas 1',
  'stopped at {}; not begun: {}': '在 {0} 处停止；尚未开始：{1}',
  'spaces that come after it were not begun; see vearchctl tasks list, or end it with vearchctl tasks cancel {}':
    '排在它之后的空间尚未开始；查看进度：vearchctl tasks list；结束它：vearchctl tasks cancel {0}',
  'restore to this second: 2h-ago, 14:02:30, 2026-08-01T14:02:30Z':
    '恢复到这一秒：2h-ago、14:02:30、2026-08-01T14:02:30Z',
  'Show, set or remove schedules by which the masters back up spaces.':
    '显示、设置或删除由 master 执行的空间备份计划。',
  'The masters make the first backup at once, verify each one, and delete those of the schedule that have expired. The log is shipped in between, so that backup restore --at can restore to a second. The schedule of a db covers all its spaces that have none of their own, also later ones.\n\nNo keys are stored: for S3, each master and partition server uses its own credentials.':
    'master 会立即进行首次备份，校验每个备份，并删除该计划中已过期的备份。两次备份之间会归档日志，因此 backup restore --at 可以恢复到某一秒。数据库的计划适用于其中所有没有单独计划的空间，包括以后创建的空间。\n\n不会保存密钥：使用 S3 时，每个 master 和分区服务器使用各自的凭证。',
  'time between two backups; default: 1d': '两次备份的间隔；默认：1d',
  'how far back a restore stays possible; default: 7d': '最多可以恢复到多久以前；默认：7d',
  'time between two shipments of the log; default: 10s': '两次归档日志的间隔；默认：10s',
  'do not ship the log': '不归档日志',
  'end the schedule; its backups stay': '结束该计划；其备份会保留',
  'name the db or the space of the schedule': '请指定该计划所属的数据库或空间',
  'its masters keep no schedules, and its servers ship no log': '其 master 不保存备份计划，其服务器也不归档日志',
  'run vearchctl backup create from cron, and restore whole backups':
    '请用 cron 运行 vearchctl backup create，并恢复完整的备份',
  'the schedule of backups of {db}/{space}': '{db}/{space} 的备份计划',
  'the state of the scheduled backups of space {db}/{space}, written by a master':
    '空间 {db}/{space} 定时备份的状态，由 master 写入',
  'scheduled backups are late or damaged': '定时备份延误或已损坏',
  'The space has a schedule, but its newest backup is too old, has failed, has vanished or does not verify, or its log is not shipped. A restore would lose more than the schedule allows. The masters keep trying; check that every master and partition server can write to the storage.':
    '该空间有备份计划，但最新的备份过旧、失败、已消失或未通过校验，或者日志没有归档。此时恢复所丢失的数据会超出计划允许的范围。master 会持续重试；请检查每个 master 和分区服务器能否写入该存储。',
  'its newest backup does not verify: {damage}': '其最新的备份未通过校验：{damage}',
  'its last scheduled backup, or the deletion of expired ones, has failed: {error}':
    '其最近一次定时备份或过期备份的删除失败：{error}',
  'its backup {version} has vanished from {place}, maybe with earlier ones and the log: is the storage mounted? A new backup is there now':
    '其备份 {version} 已从 {place} 消失，更早的备份和日志可能也已消失：存储是否已挂载？现在那里有一个新备份',
  'restoring to {}': '恢复到 {0}',
  '{} lacks the writes since backup {}; to get them from the shipped log, restore with --at {}':
    '{0} 缺少备份 {1} 之后的写入；要从归档的日志取回它们，请用 --at {2} 恢复',
  'the shipped log is damaged: choose an earlier --at, or leave it out':
    '归档的日志已损坏：请选择更早的 --at，或省略它',
  'its schedule has made no backup since {at}': '其备份计划自 {at} 起没有产生备份',
  'its log has not been shipped since {at}[: {error}]': '其日志自 {at} 起没有归档[：{error}]',
  'its backup {version} to {place} did not complete[: {error}]': '其到 {place} 的备份 {version} 没有完成[：{error}]',
  'the last backup did not complete': '最近一次备份没有完成',
  'A backup that is not part of a schedule has failed in the last day, or its master has stopped. The cluster does not repeat it, so make it again. Earlier backups are not affected.':
    '一个不属于备份计划的备份在最近一天内失败，或其 master 已停止。集群不会重试，请重新备份。更早的备份不受影响。',
}
