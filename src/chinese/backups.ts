/** What backups and restores of documents say. */
export const backupsChinese = {
  '{} is not a storage': '{0} 不是存储位置',
  'examples: /mnt/backups, s3://BUCKET/PREFIX': '例如：/mnt/backups, s3://BUCKET/PREFIX',
  '--endpoint {} is not an address': '--endpoint {0} 不是地址',
  'there are no credentials for {}': '没有 {0} 的凭证',
  'set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or name a file with --credentials':
    '请设置 AWS_ACCESS_KEY_ID 和 AWS_SECRET_ACCESS_KEY，或用 --credentials 指定文件',
  'no backup in {}': '{0} 中没有备份',
  'no backup of {} in {}': '{1} 中没有 {0} 的备份',
  'to see what is there: vearchctl backup list --from …': '查看已有的备份：vearchctl backup list --from …',
  'the {} of {}/{} has failed: {}': '{1}/{2} 的 {0} 失败：{3}',
  'start more servers, or restore fewer replicas: --replicas 1': '请启动更多服务器，或恢复较少的副本：--replicas 1',
}
