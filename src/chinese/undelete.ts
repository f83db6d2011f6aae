/** Deleted spaces in their grace period, and scrubs. */
export const undeleteChinese = {
  'Bring back a deleted space with its aliases, or a dropped date range.':
    '恢复已删除的空间及其别名，或已删除的日期范围。',
  'Works until its grace period ends, which `space list --deleted` shows. Documents that were written while a range was dropped stay in the next range, so an id can exist twice.':
    '在宽限期结束之前有效；`space list --deleted` 显示宽限期。范围被删除期间写入的文档仍留在下一个范围，因此同一 id 可能出现两次。',
  'documents of its dates that were written while the range was dropped stay in the next range, so an id can exist twice; export and delete them before the undelete, and import them afterwards':
    '该范围被删除期间写入的、属于其日期的文档仍留在下一个范围，因此同一 id 可能出现两次；请在恢复前导出并删除这些文档，恢复后再导入',
  'End the grace period of a deleted space or date range.': '结束已删除空间或日期范围的宽限期。',
  'Its documents cannot be recovered. A space that is not deleted is never touched.':
    '其文档无法再恢复。未删除的空间不受影响。',
  'Its name is free at once. `space undelete` brings it back during a grace period, a day by default. Vearch has none.':
    '其名称立即可用。在宽限期（默认一天）内可用 `space undelete` 恢复。Vearch 没有宽限期。',
  'New documents of these dates go to the next range. `space undelete --range` brings it back during a grace period, a day by default. Vearch has none.':
    '这些日期的新文档进入下一个范围。在宽限期（默认一天）内可用 `space undelete --range` 恢复。Vearch 没有宽限期。',
  'a dropped range of the space': '该空间已删除的范围',
  'which of the deleted spaces of this name; default: the last': '同名的已删除空间中的哪一个；默认：最后删除的',
  'recover a space from its servers, under this name': '从服务器恢复空间，并使用此名称',
  'no server that responds has a space {} that the metadata lacks': '没有任何有响应的服务器持有元数据中缺少的空间 {0}',
  'space {} already exists': '空间 {0} 已存在',
  'choose another name with --as': '请用 --as 另取名称',
  'partition {} is deleted or belongs to another space': '分区 {0} 已被删除，或属于另一个空间',
  'nodes {} place the replicas differently; stop the servers that were down during a partitions restore':
    '节点 {0} 记录的副本位置不同；请停止在 partitions restore 期间停机的服务器',
  'not all replicas of partitions {} were found; a server that is down may have a newer record':
    '未找到分区 {0} 的全部副本；已停机的服务器可能有更新的记录',
  'partitions {} do not serve yet; see vearchctl doctor': '分区 {0} 尚未提供服务；见 vearchctl doctor',
  'its servers have newer fields than its record: {fields}': '其服务器上的字段比其记录更新：{fields}',
  'the record of a space has outdated fields': '空间记录中的字段已过时',
  'The record is from before a change of fields, as after the restore of older metadata. Requests do not see the fields that were added since. A change of fields would delete their values, so the master refuses it until this is repaired.':
    '该记录早于某次字段变更，例如在恢复较早的元数据之后。请求看不到此后添加的字段。修改字段会删除这些字段的值，因此在修复之前 master 会拒绝修改。',
  'another name for the space': '为空间另取的名称',
  'skip the grace period: the documents cannot be recovered': '跳过宽限期：文档无法恢复',
  'list the spaces and ranges that can be undeleted': '列出可以恢复的空间和范围',
  '{} is not among the deleted; it may be back already, or its grace period may have ended':
    '已删除的对象中没有 {0}；它可能已经恢复，或其宽限期已结束',
  'it deletes the documents of a space or a range at once': '它会立即删除空间或范围的文档',
  'alias {} stands for another space now, and stays so': '别名 {0} 现在指向另一个空间，保持不变',
  'restore a backup of the space': '从该空间的备份恢复',
  'a deleted space or date range that can still be undeleted': '仍可恢复的已删除空间或日期范围',
  'seconds for which a deleted space or date range can be undeleted; 0 deletes its documents at once':
    '已删除的空间或日期范围在多少秒内可以恢复；0 表示立即删除其文档',
  'seconds between two scrubs, in which a server verifies its files and replicas are compared; 0 turns them off':
    '两次巡检之间的秒数；巡检时服务器校验其文件并比较各副本；0 表示关闭',
  'the scrub of node {node} found {ago} ago: {detail}': '节点 {node} 的巡检在 {ago} 前发现：{detail}',
  'damage found by a scrub': '巡检发现损坏',
  'Each server verifies its files in the background, and each leader compares the documents of its replicas. A replica with a damaged file, or one that a majority contradicts, is rebuilt from the others; that is a note, and a reason to check disk and memory of its server. It is a warning if replicas still differ: an operator must then decide which to remove. The finding stays until the next scrub of that server, or its restart.':
    '每台服务器在后台校验自己的文件，每个 leader 比较其各副本的文档。文件损坏的副本，或与多数副本不一致的副本，会从其他副本重建；这是一条提示，应检查其服务器的磁盘和内存。如果副本仍不一致，则为警告：此时须由运维人员决定移除哪一个。该发现会保留到该服务器下一次巡检或重启。',
}
