export const healthChinese = {
  'health.unheard': '无法连接任何分区服务器，其状态未知',
  'health.signkey': '你的 signkey 与集群的不同，无法查询任何分区服务器：请更正配置文件中的 global.signkey',
  'health.partitions': '{count} 个分区处于降级状态（{state}）：{examples}[，另有 {more} 个]',
  'health.partitions.unknown': '{count} 个分区状态未知：{examples}[，另有 {more} 个]',
  'health.vanished': '这些记录中有 {count} 个分区不在其任何服务器上，如同空间已被删除：{examples}[，另有 {more} 个]',
  'health.partitions.orphan': '{count} 个分区不属于任何空间：{examples}[，另有 {more} 个]',
  'health.partitions.lost': '{count} 个分区的所有副本都已下线：{examples}[，另有 {more} 个]',
  'health.partitions.leaderless': '{count} 个分区没有主副本：{examples}[，另有 {more} 个]',
  'health.partitions.mismatch': '{count} 个分区的元数据与服务器不一致：{examples}[，另有 {more} 个]',
  'health.creating': '{count} 个分区正在创建：{examples}[，另有 {more} 个]',
  'health.unwritable': '{count} 个分区不可写：{examples}[，另有 {more} 个]',
  'health.unreadable': '{count} 个分区不可读：{examples}[，另有 {more} 个]',
  'health.missingPartitions':
    '{count} 个分区的记录丢失，写入会被拒绝：{examples}[，另有 {more} 个]；恢复记录：vearchctl repair VC105',
  'health.missingDbs':
    '{count} 个空间的数据库记录丢失，任何请求都无法访问其文档：{examples}[，另有 {more} 个]；恢复记录：vearchctl repair VC107',
  'health.doctor': '处理方法见：vearchctl doctor {codes}',
  'health.missingSpaces':
    '{count} 条空间记录丢失，任何请求都无法访问其文档：{examples}[，另有 {more} 条]；恢复记录：vearchctl meta recover {key}',
  'health.damagedSpaces':
    '{count} 条空间记录已损坏，此后启动的路由找不到其文档：{examples}[，另有 {more} 条]；恢复记录：vearchctl meta recover {key}',
  'health.unrecorded':
    '元数据已丢失：服务器上有 {count} 个分区的数据，但没有任何空间的记录；请停止分区服务器，然后恢复备份：{restore}',
  'health.recordsGone':
    '元数据已丢失：{age} 前还有 {count} 个分区的记录，现在都不见了；请在分区服务器停止时恢复备份：{restore}',
  'health.root': '账户 root 缺失，其请求会被拒绝；恢复方法：vearchctl meta recover {key}',
  'health.lastOpen':
    '不要停止或重启节点 {nodes}：{count} 个分区的文件已被删除，最后一份副本只有在服务器停止之前才能读取：{examples}[，另有 {more} 个]',
  'health.emptied': '{count} 个分区丢失了所有文档：{examples}[，另有 {more} 个]',
  'health.node': '节点 {node} 处于 {state} 状态',
  'health.node.failed': '节点 {node} 已下线',
  'health.node.waiting': '节点 {node} 已下线：其进程没有运行，或正在等待 etcd 或 master',
  'health.node.starting': '节点 {node} 正在启动：正在打开其分区',
  'health.node.ended': '节点 {node} 已下线：其进程没有运行',
  'health.node.displaced': '节点 {node} 已下线，其地址被另一个程序占用',
  'health.node.stuck': '节点 {node} 接受连接但无响应：进程繁忙或已冻结',
  'health.node.unresponsive': '节点 {node} 无响应：已停机、断网或冻结',
  'health.node.storeFull': '节点 {node} 仍在运行，但 etcd 已满，无法注册',
  'health.node.withoutLease': '节点 {node} 仍在运行，但无法连接 etcd',
  'health.node.silent': '节点 {node} 无响应',
  'health.node.impostor': '节点 {node} 的地址由其他服务器应答',
  'health.node.damaged': '节点 {node} 的文件在其运行时被删除：它停止时，所保存的数据就会丢失',
  'health.node.ghost': '节点 {node} 有副本，但未注册',
  'health.master': 'master {master}[（{address}）]无响应：{detail}',
  'health.store': '无法读取 etcd 的状态：{detail}',
  'health.remembered': '无法读取 etcd 的状态：{detail}；所用记录已有 {age}，截至 {at}',
  'store.fault': 'etcd[（{endpoints}）][（由 master {master} 运行）]无响应[；查看原因：{next}]',
  'store.fault.open':
    '{endpoints} 的 etcd[（由 master {master} 运行）]接受连接但无响应：它繁忙或已冻结[，或者 {origin} 有误]；如果持续如此，请重启它[：{next}]',
  'store.fault.closed':
    '{endpoints} 没有进程监听：etcd[（由 master {master} 运行）]没有运行[，或者 {origin} 有误]；请启动它[：{next}]',
  'store.fault.silent':
    '无法连接 {endpoints} 的 etcd[（由 master {master} 运行）]：其机器已停机，或网络中断[，或者 {origin} 有误][；检查方法：{next}]',
  'store.fault.unnamed':
    '没有指定集群，而未指定时所用的地址 {endpoints} 上也没有运行集群；请用 --conf FILE 或变量 VEARCH_CONF 指定，或用 --etcd HOST:PORT --cluster NAME，或保存为上下文：vearchctl context create NAME --conf FILE',
  'health.storeSilent': '[master {master} 的 ]etcd 成员无响应：{errors}',
  'health.storeFull': 'etcd 已达到配额：在压缩历史并整理碎片之前，无法修改元数据',
  'health.storeErrors': 'etcd 报告：{errors}',
  'health.storeNearlyFull': 'etcd 已用配额的 {used}；用尽后无法修改元数据',
  'health.noRouter': '没有可用的路由节点，客户端无法访问文档',
  'health.routerCutOff': '路由节点 {address} 无法连接节点 {nodes}：{detail}',
  'health.router': '路由节点 {router} 无响应：{detail}',
  'health.disk': '节点 {node} 的磁盘已用 {used}[，超过上限 {limit}（resource_limit_rate）]',
  'health.diskRefusing': '节点 {node} 的磁盘已用 {used}[，超过上限 {limit}（resource_limit_rate）]：其上的分区拒绝写入',
  'health.memory': '节点 {node} 的内存已用 {used}[，超过上限 {limit}（resource_limit_rate）]',
  'health.memoryRefusing':
    '节点 {node} 的内存已用 {used}[，超过上限 {limit}（resource_limit_rate）]：其上的分区拒绝写入',
  'health.clock': '{kind} {name} 的时钟与本机相差 {seconds} 秒',
  'health.records': '{count} 条元数据记录无法读取：{examples}[，另有 {more} 条]',
}
