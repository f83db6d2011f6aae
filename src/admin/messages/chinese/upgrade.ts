export const upgradeChinese = {
  'upgrade.newer': '运行的版本是 {version}，比本程序（{own}）更新：旧版本会拒绝较新的数据',
  'upgrade.foreign': '不是本程序的服务器，本程序无法打开其数据；请改为导入文档',
  'upgrade.quorum': '服务器重启期间，{count} 个分区不可写：{examples}[，另有 {more} 个]',
  'upgrade.migrated': '{what}：本版本写入格式 {to}，正在运行的版本最高只能读取格式 {from}，因此无法退回该版本',
  'upgrade.entries':
    '一旦有人存储 null 或修改空间的分区数，就无法再退回：正在运行的版本无法读取这些内容。请等所有服务器都运行本版本后再这样做',
  'upgrade.newerFormat': '{what}：正在运行的版本写入格式 {from}，本版本最高只能读取格式 {to}',
  'upgrade.newerEntries': 'raft 日志可能包含本版本不认识的条目',
  'upgrade.diskNewer': '{directory} 中的{what}：格式为 {found}，本版本最高只能读取格式 {to}',
  'upgrade.diskOlder': '{directory} 中的{what}：格式为 {found}，本版本可以读取，并会改写为格式 {to}',
  'upgrade.converts':
    '将把 {partitions} 个副本（共 {documents} 个文档）转换为新引擎的格式，约需 {time}；副本转换完成后即恢复服务。这需要 {needed} MB 可用磁盘空间[，当前可用 {free} MB]',
  'upgrade.convertsNoRoom':
    '将其最大的副本转换为新引擎的格式需要 {needed} MB 可用磁盘空间，但只有 {free} MB 可用；该副本将保持关闭',
  'upgrade.noZvec': '此安装缺少可选软件包 {name}，没有它服务器无法转换数据；每台运行分区服务器的机器都需要它',
  'upgrade.key.monitor': '节点会打开此端口，用于监控指标和探针：{port}。正在运行的版本忽略此项',
  'upgrade.key.ui': '路由节点在 /ui 提供供运维人员使用的网页；设为 false 可关闭',
  'upgrade.key.tracer': '追踪数据会发送到 {host}。正在运行的版本忽略此配置段',
}
