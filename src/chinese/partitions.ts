/** What the commands that change the partitions of a space say. */
export const partitionsChinese = {
  'the disk of node {} is {} full: delete other files on it, run vearchctl partitions quarantine clear, or move replicas with vearchctl partitions move ID --from {} and then clear their quarantine':
    '节点 {0} 的磁盘已用 {1}：请删除其上的其他文件，运行 vearchctl partitions quarantine clear，或用 vearchctl partitions move ID --from {2} 移走副本后再清除其隔离数据',
  '{} has {} partitions already': '{0} 已有 {1} 个分区',
  '{}/{} has {} partitions, and cannot get fewer': '{0}/{1} 有 {2} 个分区，不能减少',
  '{}/{} has no range {}': '{0}/{1} 没有范围 {2}',
  '{} would be read as seconds, which is a time in 1970': '{0} 会被当作秒数，即 1970 年的某个时间',
  'write the date as in 2026-09-01': '请按 2026-09-01 的格式书写日期',
  'its ranges are {}': '它的范围是 {0}',
  '{}/{} is not partitioned by date': '{0}/{1} 不是按日期分区的',
  'a space gets its ranges when it is created, with "partition_rule"': '空间的范围在创建时由 "partition_rule" 指定',
  'no server serves documents of partition {}, and the copy on node {} has {}; to use it: vearchctl partitions restore {}':
    '没有服务器提供分区 {0} 的文档，而节点 {1} 上的副本有 {2}；要使用它：vearchctl partitions restore {3}',
  'no server that is up has documents of partition {} in quarantine': '没有在线服务器的隔离区中有分区 {0} 的文档',
  'node {} has a copy in quarantine, with {}': '节点 {0} 的隔离区中有一份副本，有 {1}',
  'to restore the checkpoint without the later writes, move {} elsewhere':
    '要只恢复检查点而不含其后的写入，请把 {0} 移到别处',
  'node {} cannot open its replica, which may still have all documents: {}':
    '节点 {0} 无法打开其副本，该副本可能仍有全部文档：{1}',
  'node {} is down and may still have all documents; first try to bring it back: {}':
    '节点 {0} 已下线，可能仍有全部文档；请先尝试让它恢复：{1}',
  'node {} was replaced; if its old data directory still exists, first start a server on it':
    '节点 {0} 已被替换；如果其旧数据目录仍在，请先在其上启动服务器',
  'node {} serves partition {} with {} documents': '节点 {0} 正在提供分区 {1}，有 {2} 个文档',
  'partition {} has a leader: node {}': '分区 {0} 有主副本：节点 {1}',
  'partition {} is not lost: node {} has {}': '分区 {0} 没有丢失：节点 {1} 有 {2}',
  'a replica that a restart opens': '一个重启后即可打开的副本',
  '{} documents and further writes in its log': '{0} 个文档，日志中还有其他写入',
  '{} documents': '{0} 个文档',
  'vearchctl partitions restore {} --empty puts the damaged replicas there; then run this command again':
    'vearchctl partitions restore {0} --empty 会把损坏的副本移入隔离区；之后请再次运行此命令',
  'restore a backup of its space, or let it begin without documents: vearchctl partitions restore {} --empty':
    '请恢复其空间的备份，或让它从没有文档的状态开始：vearchctl partitions restore {0} --empty',
  'the documents in {} have other fields than space {}: {}': '{0} 中的文档与空间 {1} 的字段不同：{2}',
  'the documents in {} belong to another space: {}, with the id {}': '{0} 中的文档属于另一个空间：{1}，其编号为 {2}',
  'the partitions of space {} are being changed': '空间 {0} 的分区正在变更',
  '{} has no usable state of partition {}': '{0} 中没有分区 {1} 的可用状态',
  'partition {}: no majority of its replicas agrees': '分区 {0}：没有多数副本一致',
}
