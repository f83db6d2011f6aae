/** What `migrate` says, and what commands say only on a Vearch. */
export const migrationChinese = {
  'Copy databases, accounts and documents from a Vearch or another cluster.':
    '从 Vearch 或另一个集群复制数据库、账户和文档。',
  'Only reads the source. Shows a plan with sizes and with what will differ, and ends by comparing both sides document by document and by the same searches. Exit code 8 unless they are equal. The target keeps its root.\n\nRun it again to continue after an interruption, or to copy what has changed, deletions included. So writers need to stop only for the last run. What the target had before is changed only with --force=existing. Other flags and variables that name a cluster or an account apply to the target.':
    '对源集群只读。先显示包含数据量和差异的计划，最后逐个文档并用相同的搜索比较两端。两端不一致时退出码为 8。目标集群保留自己的 root。\n\n再次运行可在中断后继续，或复制发生的变化（包括删除），因此只需在最后一次运行时停止写入。目标集群原有的内容只有在指定 --force=existing 时才会更改。其他指定集群或账户的选项和变量作用于目标集群。',
  'DB or DB/SPACE, any number; default: all': 'DB 或 DB/SPACE，数量不限；默认：全部',
  'context of the source': '源集群的上下文',
  'context of the target': '目标集群的上下文',
  'copy no users and roles': '不复制用户和角色',
  'most documents to read in a second': '每秒最多读取的文档数',
  'replicas of new spaces; default: as in the source, if there are enough servers':
    '新建空间的副本数；默认：服务器足够时与源集群相同',
  '--from and --to name the same cluster': '--from 和 --to 指向同一个集群',
  'in the source: {}': '源集群：{0}',
  "the source's addresses and account come from its context alone: {}": '源集群的地址和账户只来自它的上下文：{0}',
  'router {} is not of the cluster at {}: it has another space {}':
    'router {0} 不属于位于 {1} 的集群：它有另一个空间 {2}',
  '--router applies to the target; the routers of the source come from its context':
    '--router 作用于目标集群；源集群的 router 来自它的上下文',
  'the source has no {}': '源集群中没有 {0}',
  '{} cannot be created in the target: {}': '无法在目标集群中创建 {0}：{1}',
  'name the spaces to migrate without it': '请指定要迁移的空间，不要包含它',
  '{} exists in the target, and would be made equal to that of the source':
    '目标集群中已有 {0}，它将被改为与源集群一致',
  'not all partitions of {} in the source answer': '源集群中 {0} 的部分分区没有响应',
  'only {} of the {} partitions of {} in the source have a leader that answers':
    '源集群中 {2} 的 {1} 个分区里只有 {0} 个的主副本有响应',
  'only {} of the {} partitions of {} in the target have a leader that answers':
    '目标集群中 {2} 的 {1} 个分区里只有 {0} 个的主副本有响应',
  '{} was written or elected a leader during the comparison: stop its writers, and migrate again':
    '比较期间 {0} 有写入或发生了选举：请停止写入后再次迁移',
  '{}: the source has {} ids in more than one partition, and the target one document for each':
    '{0}：源集群有 {1} 个 id 存在于多个分区，目标集群每个 id 只有一个文档',
  '{}: the source reports {} documents, but has given {}': '{0}：源集群报告 {1} 个文档，但只读到 {2} 个',
  '{}: the target has refused {} documents, such as {}': '{0}：目标集群拒绝了 {1} 个文档，例如 {2}',
  '{}: {} documents differ, such as {}; if they were written after their copy, migrate again':
    '{0}：{1} 个文档不一致，例如 {2}；如果它们是在复制之后写入的，请再次迁移',
  '{}: {} of {} searches have other hits': '{0}：{2} 次搜索中有 {1} 次结果不同',
  'run the command again': '请重新运行该命令',
  'to continue, run the same command again': '再次运行同一命令即可继续',
  'its routers cannot list documents in a stable order': '它的 router 无法按稳定的顺序列出文档',
  'migrate into a cluster of this program': '请迁移到本程序的集群',
  'its masters cannot transfer a leader': '它的 master 不能转移主副本',
  'move the replica of the leader with vearchctl partitions move; the others then elect a new one':
    '请用 vearchctl partitions move 移动主副本，其余副本随后会选出新的主副本',
  'its masters do not carry out moves': '它的 master 不执行副本移动',
  'cancel the plan with vearchctl plan cancel': '请用 vearchctl plan cancel 取消计划',
  'its nodes keep no list of requests': '它的节点不保存请求列表',
  'read the logs of its routers and servers': '请查看它的 router 和服务器的日志',
  'its servers copy a replica as fast as they can': '它的服务器总是全速复制副本',
  'leave out --rate': '请去掉 --rate',
  'partition {partition}: node {node} has applied {applied} of {commit} log entries, and has {documents} of {of} documents':
    '分区 {partition}：节点 {node} 已应用 {applied}/{commit} 条日志，有 {documents}/{of} 个文档',
  'partition {} has no leader': '分区 {0} 没有主副本',
  'partition {} may have one replica too many: vearchctl partitions show {}':
    '分区 {0} 可能多出一个副本：vearchctl partitions show {1}',
  'partition {}: its master has accepted the change, but its members are the same':
    '分区 {0}：master 已接受变更，但成员没有变化',
  'partition {}: no other replica responds, so the one on node {} stays':
    '分区 {0}：其他副本都没有响应，因此保留节点 {1} 上的副本',
  'partition {}: node {} does not report its replica, so no other one was removed':
    '分区 {0}：节点 {1} 没有报告其副本，因此未移除其他副本',
  'partition {}: node {} has applied the whole log, but has only {} of {} documents, so no other replica was removed; Vearch does not copy what it has restored from a backup; remove this one, because it answers searches: {}':
    '分区 {0}：节点 {1} 已应用全部日志，但只有 {2}/{3} 个文档，因此未移除其他副本；Vearch 不会复制从备份恢复的数据；该副本会响应搜索，请将其移除：{4}',
  '{}; the current step is unfinished, so its partition may have one replica too many':
    '{0}；当前步骤尚未完成，其分区可能多出一个副本',
  'partition {} cannot be read: {}': '无法读取分区 {0}：{1}',
  'partition {} got another leader while it was read, and Vearch orders documents differently on each replica':
    '读取期间分区 {0} 更换了主副本，而 Vearch 各副本的文档顺序不同',
  'the router has no record of {}': 'router 没有 {0} 的记录',
  'these routers take no filter that has both && and ||': '这些 router 不接受同时含有 && 和 || 的过滤条件',
  'delete the parts one after the other': '请分几次删除',
  'Vearch calls the {} of {} completed, but only {} of {} partitions are':
    'Vearch 称 {1} 的 {0} 已完成，但 {3} 个分区中只有 {2} 个完成',
  'it has no documents, and its neighbours have {average} on average: its own were lost or deleted, or it was added later, and Vearch moves no documents to a new partition':
    '它没有文档，而相邻分区平均有 {average} 个：它的文档已丢失或被删除，或者它是后来添加的，而 Vearch 不会把文档移到新分区',
  'read the logs of its servers': '请查看它的服务器日志',
}
