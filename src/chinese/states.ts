/** States of partitions and servers, and the reasons that `health` and `why` give. */
export const statesChinese = {
  'its metadata record cannot be read': '它的元数据记录无法读取',
  'the metadata record of its space cannot be read': '它所属空间的元数据记录无法读取',
  'no space lists it': '没有空间列出它',
  'it was removed from its space, and its data is being deleted': '它已从所属空间移除，数据正在删除',
  'it has no replicas': '它没有副本',
  'all replicas are down: {dead|node|nodes} {dead}': '所有副本都已下线：节点 {dead}',
  'it is being created': '它正在创建中',
  'no leader is known': '没有已知的主副本',
  'too few replicas are up: {dead|node|nodes} {dead} {dead|is|are} down':
    '在线副本不足，无法选出主副本：节点 {dead} 已下线',
  'it is electing a leader': '它正在选举主副本',
  'its leader, node {leader}, is down': '主副本所在的节点 {leader} 已下线',
  'its partition record is missing': '缺少它的分区记录',
  'its leader, node {leader}, is not in its replica list {replicas}':
    '主副本所在的节点 {leader} 不在副本列表 {replicas} 中',
  'replicas differ: space record {space}, partition record {record}[, raft {raft}]':
    '副本列表不一致：空间记录 {space}，分区记录 {record}[，raft {raft}]',
  'node {node} should have a replica but does not': '节点 {node} 应有副本，但没有',
  'node {node} has its data but did not open it: {reason}': '节点 {node} 有其数据，但未打开：{reason}',
  '{dead|node|nodes} {dead} {dead|is|are} down': '节点 {dead} 已下线',
  '{nodes|node|nodes} {nodes} {nodes|is|are} not responding': '节点 {nodes} 无响应',
  'node {node} cannot serve it: {error}': '节点 {node} 无法提供服务：{error}',
  'node {node} answers no reads until it has applied its log: entry {applied} of {commit}':
    '节点 {node} 在应用完日志之前不响应读请求：第 {applied}/{commit} 条',
  '{nodes|node|nodes} {nodes} {nodes|is|are} not ready': '节点 {nodes} 尚未就绪',
  'node {node} applies no new entries, and answers no reads: its disk may be full, or may hang':
    '节点 {node} 没有应用新的日志条目，也不响应读取：其磁盘可能已满或已无响应',
  'it refuses writes, because too few replicas store them: {nodes|node|nodes} {nodes} {nodes|stores|store} nothing new':
    '它拒绝写入，因为保存新数据的副本不足：节点 {nodes} 没有保存任何新数据',
  'it refuses writes: an operator has marked it as exhausted': '它拒绝写入：运维人员已将它标记为资源耗尽',
  'it refuses writes: its leader, node {leader}, is out of disk space or memory, or has reached its resource_limit_rate':
    '它拒绝写入：主副本所在的节点 {leader} 磁盘空间或内存不足，或已达到其 resource_limit_rate',
  '{nodes|node|nodes} {nodes} {nodes|has|have} stopped following the leader': '节点 {nodes} 已停止跟随主副本',
  'calls of clients fail at node {node}: {error}': '客户端的调用在节点 {node} 上失败：{error}',
  '{nodes|node|nodes} {nodes} {nodes|gets|get} no new documents: no contact with the leader':
    '节点 {nodes} 得不到新文档：与主副本失去联系',
  'node {node} is {lag} log {lag|entry|entries} behind': '节点 {node} 落后 {lag} 条日志',
  'no partition server could be asked, so their state is unknown': '无法连接任何分区服务器，其状态未知',
  'your signkey is not the cluster’s, so no partition server could be asked: correct global.signkey in your configuration file':
    '你的 signkey 与集群的不同，无法查询任何分区服务器：请更正配置文件中的 global.signkey',
  '{count} {count|partition|partitions} {state}: {examples}[ and {more} more]':
    '{count} 个分区处于降级状态（{state}）：{examples}[，另有 {more} 个]',
  'state unknown for {count} {count|partition|partitions}: {examples}[ and {more} more]':
    '{count} 个分区状态未知：{examples}[，另有 {more} 个]',
  'none of their servers has {count} {count|partition|partitions} of these records, as after the deletion of a space: {examples}[ and {more} more]':
    '这些记录中有 {count} 个分区不在其任何服务器上，如同空间已被删除：{examples}[，另有 {more} 个]',
  '{count} {count|partition belongs|partitions belong} to no space: {examples}[ and {more} more]':
    '{count} 个分区不属于任何空间：{examples}[，另有 {more} 个]',
  'all replicas are down for {count} {count|partition|partitions}: {examples}[ and {more} more]':
    '{count} 个分区的所有副本都已下线：{examples}[，另有 {more} 个]',
  '{count} {count|partition has|partitions have} no leader: {examples}[ and {more} more]':
    '{count} 个分区没有主副本：{examples}[，另有 {more} 个]',
  'metadata and servers disagree about {count} {count|partition|partitions}: {examples}[ and {more} more]':
    '{count} 个分区的元数据与服务器不一致：{examples}[，另有 {more} 个]',
  '{count} {count|partition is|partitions are} being created or restored: {examples}[ and {more} more]':
    '{count} 个分区正在创建或恢复：{examples}[，另有 {more} 个]',
  '{count} {count|partition|partitions} cannot be written: {examples}[ and {more} more]':
    '{count} 个分区不可写：{examples}[，另有 {more} 个]',
  '{count} {count|partition|partitions} cannot be read: {examples}[ and {more} more]':
    '{count} 个分区不可读：{examples}[，另有 {more} 个]',
  'the {count|record|records} of {count} {count|partition is|partitions are} missing, so writes are refused: {examples}[ and {more} more]; to put {count|it|them} back: vearchctl repair VC105':
    '{count} 个分区的记录丢失，写入会被拒绝：{examples}[，另有 {more} 个]；恢复记录：vearchctl repair VC105',
  'the database record of {count} {count|space|spaces} is missing, so no request reaches the documents: {examples}[ and {more} more]; to put it back: vearchctl repair VC107':
    '{count} 个空间的数据库记录丢失，任何请求都无法访问其文档：{examples}[，另有 {more} 个]；恢复记录：vearchctl repair VC107',
  'for what to do about {count|this|these}: vearchctl doctor {codes}': '处理方法见：vearchctl doctor {codes}',
  '{count} space {count|record is|records are} missing, so no request reaches the documents: {examples}[ and {more} more]; to put {count|it|one} back: vearchctl meta recover {key}':
    '{count} 条空间记录丢失，任何请求都无法访问其文档：{examples}[，另有 {more} 条]；恢复记录：vearchctl meta recover {key}',
  '{count} space {count|record is|records are} damaged, so routers that start now do not find the documents: {examples}[ and {more} more]; to put {count|it|one} back: vearchctl meta recover {key}':
    '{count} 条空间记录已损坏，此后启动的路由找不到其文档：{examples}[，另有 {more} 条]；恢复记录：vearchctl meta recover {key}',
  'the metadata is lost: servers have data of {count} {count|partition|partitions}, but there is no record of any space; stop the partition servers, then restore a backup: {restore}':
    '元数据已丢失：服务器上有 {count} 个分区的数据，但没有任何空间的记录；请停止分区服务器，然后恢复备份：{restore}',
  'the metadata is lost: the records of {count} {count|partition|partitions}, which were there {age} ago, are gone; while the partition servers are stopped, restore a backup: {restore}':
    '元数据已丢失：{age} 前还有 {count} 个分区的记录，现在都不见了；请在分区服务器停止时恢复备份：{restore}',
  'the account root is missing, so its requests are refused; to bring it back: vearchctl meta recover {key}':
    '账户 root 缺失，其请求会被拒绝；恢复方法：vearchctl meta recover {key}',
  'do not stop or restart {nodes|node|nodes} {nodes}: the files of {count} {count|partition|partitions} were deleted, and the last copy can be read only until the server stops: {examples}[ and {more} more]':
    '不要停止或重启节点 {nodes}：{count} 个分区的文件已被删除，最后一份副本只有在服务器停止之前才能读取：{examples}[，另有 {more} 个]',
  '{count} {count|partition has|partitions have} lost all documents: {examples}[ and {more} more]':
    '{count} 个分区丢失了所有文档：{examples}[，另有 {more} 个]',
  'node {node} is {state}': '节点 {node} 处于 {state} 状态',
  'node {node} is down': '节点 {node} 已下线',
  'node {node} is down: its process is not running, or waits for etcd or a master':
    '节点 {node} 已下线：其进程没有运行，或正在等待 etcd 或 master',
  'node {node} is starting: it opens its partitions': '节点 {node} 正在启动：正在打开其分区',
  'node {node} is down: its process is not running': '节点 {node} 已下线：其进程没有运行',
  'node {node} is down, and another program listens at its address': '节点 {node} 已下线，其地址被另一个程序占用',
  'node {node} accepts connections but does not respond: it is busy or frozen':
    '节点 {node} 接受连接但无响应：进程繁忙或已冻结',
  'node {node} does not respond: down, cut off or frozen': '节点 {node} 无响应：已停机、断网或冻结',
  'node {node} runs, but cannot register while etcd is full': '节点 {node} 仍在运行，但 etcd 已满，无法注册',
  'node {node} runs, but does not reach etcd': '节点 {node} 仍在运行，但无法连接 etcd',
  'node {node} is not responding': '节点 {node} 无响应',
  'another server answers at the address of node {node}': '节点 {node} 的地址由其他服务器应答',
  'files of node {node} were deleted while it was running: what it holds is lost when it stops':
    '节点 {node} 的文件在其运行时被删除：它停止时，所保存的数据就会丢失',
  'node {node} has replicas but is not registered': '节点 {node} 有副本，但未注册',
  'master {master}[ at {address}] is not responding: {detail}': 'master {master}[（{address}）]无响应：{detail}',
  'master {master}[ at {address}] does not reach etcd': 'master {master}[（{address}）]无法连接 etcd',
  'it does not reach etcd, so it does no work: look at the network between its machine and the members of etcd':
    '它无法连接 etcd，因此不执行任何工作：请检查它所在的机器与 etcd 成员之间的网络',
  'etcd responds to this machine now; if the error stays, a master may be cut off from it: vearchctl health --explain':
    'etcd 现在能响应本机；若错误持续，可能有 master 无法连接 etcd：vearchctl health --explain',
  'cannot read the status of etcd: {detail}': '无法读取 etcd 的状态：{detail}',
  'cannot read the status of etcd: {detail}; its records are {age} old, from {at}':
    '无法读取 etcd 的状态：{detail}；所用记录已有 {age}，截至 {at}',
  'the TLS handshake with etcd fails: check that cert_file, key_file and ca_file fit together, here and on its machine':
    '与 etcd 的 TLS 握手失败：请检查本机和 etcd 所在机器上的 cert_file、key_file 和 ca_file 是否相互匹配',
  'etcd[ at {endpoints}][, which master {master} runs,] does not respond[; to see why: {next}]':
    'etcd[（{endpoints}）][（由 master {master} 运行）]无响应[；查看原因：{next}]',
  'etcd at {endpoints}[, which master {master} runs,] accepts connections but does not respond: it is busy or frozen[, or {origin} is wrong][, or {tlsKey} is set although etcd does not use TLS yet]; if this lasts, restart it[: {next}]':
    '{endpoints} 的 etcd[（由 master {master} 运行）]接受连接但无响应：它繁忙或已冻结[，或者 {origin} 有误][，或者它尚未使用 TLS 却已设置 {tlsKey}]；如果持续如此，请重启它[：{next}]',
  'nothing listens at {endpoints}: etcd[, which master {master} runs,] is not running[, or {origin} is wrong]; start it[: {next}]':
    '{endpoints} 没有进程监听：etcd[（由 master {master} 运行）]没有运行[，或者 {origin} 有误]；请启动它[：{next}]',
  'no connection to etcd at {endpoints}[, which master {master} runs]: its machine is down, or the network to it is cut[, or {origin} is wrong][; to check: {next}]':
    '无法连接 {endpoints} 的 etcd[（由 master {master} 运行）]：其机器已停机，或网络中断[，或者 {origin} 有误][；检查方法：{next}]',
  'etcd does not take part in a TLS handshake: if it is not encrypted, leave out --cacert and tls.metadata':
    'etcd 不参与 TLS 握手：如果它未加密，请去掉 --cacert 和 tls.metadata',
  'no cluster was named, and none runs at {endpoints}, where it would be without a name; name it with --conf FILE or the variable VEARCH_CONF, with --etcd HOST:PORT --cluster NAME, or save it as a context: vearchctl context create NAME --conf FILE':
    '没有指定集群，而未指定时所用的地址 {endpoints} 上也没有运行集群；请用 --conf FILE 或变量 VEARCH_CONF 指定，或用 --etcd HOST:PORT --cluster NAME，或保存为上下文：vearchctl context create NAME --conf FILE',
  'the etcd member[ of master {master}] does not respond: {errors}': '[master {master} 的 ]etcd 成员无响应：{errors}',
  'etcd has reached its quota: metadata cannot be changed until it is compacted and defragmented':
    'etcd 已达到配额：在压缩历史并整理碎片之前，无法修改元数据',
  'etcd reports: {errors}': 'etcd 报告：{errors}',
  'etcd uses {used} of its quota; when it is full, metadata cannot be changed':
    'etcd 已用配额的 {used}；用尽后无法修改元数据',
  'no router serves, so clients cannot reach the documents': '没有可用的路由节点，客户端无法访问文档',
  'router {address} does not reach {nodes|node|nodes} {nodes}: {detail}':
    '路由节点 {address} 无法连接节点 {nodes}：{detail}',
  'master {address} does not reach {nodes|node|nodes} {nodes}: {detail}':
    'master {address} 无法连接节点 {nodes}：{detail}',
  'router {router} is not responding: {detail}': '路由节点 {router} 无响应：{detail}',
  'the disk of node {node} is {used} full[, above the limit of {limit} (resource_limit_rate)]':
    '节点 {node} 的磁盘已用 {used}[，超过上限 {limit}（resource_limit_rate）]',
  'the disk of node {node} is {used} full[, above the limit of {limit} (resource_limit_rate)]: partitions on it refuse writes':
    '节点 {node} 的磁盘已用 {used}[，超过上限 {limit}（resource_limit_rate）]：其上的分区拒绝写入',
  'the memory of node {node} is {used} full[, above the limit of {limit} (resource_limit_rate)]':
    '节点 {node} 的内存已用 {used}[，超过上限 {limit}（resource_limit_rate）]',
  'the memory of node {node} is {used} full[, above the limit of {limit} (resource_limit_rate)]: partitions on it refuse writes':
    '节点 {node} 的内存已用 {used}[，超过上限 {limit}（resource_limit_rate）]：其上的分区拒绝写入',
  'the clock of {kind} {name} differs from this machine by {seconds} s': '{kind} {name} 的时钟与本机相差 {seconds} 秒',
  '{count} metadata {count|record|records} cannot be read: {examples}[ and {more} more]':
    '{count} 条元数据记录无法读取：{examples}[，另有 {more} 条]',
  'partition {id}[ of {space}] is {state}': '[{space} 的]分区 {id} 处于 {state} 状态',
  'the state of partition {id}[ of {space}] is unknown': '[{space} 的]分区 {id} 状态未知',
  'partition {id} belongs to no space': '分区 {id} 不属于任何空间',
  'partition {id}[ of {space}] has no replica that is up': '[{space} 的]分区 {id} 没有在线的副本',
  'partition {id}[ of {space}] has no leader': '[{space} 的]分区 {id} 没有主副本',
  'metadata and servers disagree about partition {id}[ of {space}]': '[{space} 的]分区 {id} 的元数据与服务器不一致',
  'partition {id}[ of {space}] is ok: leader node {leader}, term {term}, replicas on nodes {replicas}':
    '[{space} 的]分区 {id} 正常：主副本在节点 {leader}，任期 {term}，副本在节点 {replicas}',
  'partition {id} does not exist: neither the metadata nor any server has it':
    '分区 {id} 不存在：元数据和服务器中都没有',
  'node {node} has its data: {docs} {docs|document|documents}': '节点 {node} 有它的数据：{docs} 个文档',
  'node {node} has a copy in quarantine since {since}: {docs} {docs|document|documents}':
    '节点 {node} 的隔离区中有一份副本，隔离于 {since}：{docs} 个文档',
  'its log has {writes} more {writes|write|writes}, which a restore replays':
    '其日志中还有 {writes} 次写入，恢复时会重放',
  'if its documents were not deleted on purpose, restore a backup of the space or load them again':
    '如果它的文档不是有意删除的，请恢复该空间的备份或重新导入',
  'no server has another copy: if a data directory of its server is not mounted, mount it and restart the server; otherwise restore a backup of the space, or accept the loss and let the partition begin without documents. Damaged replicas then go into quarantine, where partitions restore may find an intact checkpoint':
    '没有服务器有其他副本：如果其服务器的某个数据目录未挂载，请挂载后重启该服务器；否则请恢复该空间的备份，或接受丢失，让该分区从没有文档的状态开始。受损的副本随后会移入隔离区，partitions restore 可能在那里找到完好的检查点',
  'its server was replaced, and no other one has a copy: if the old data directory still exists, start a server on it; otherwise restore a backup of the space, or accept the loss and let the partition begin without documents':
    '它的服务器已被替换，其他服务器也没有副本：如果旧数据目录仍在，请在其上启动服务器；否则请恢复该空间的备份，或接受丢失，让该分区从没有文档的状态开始',
  'the state of partition {id} is unknown: etcd does not respond, and the servers disagree with its records as of {at}':
    '分区 {id} 的状态未知：etcd 无响应，而服务器的回答与截至 {at} 的记录不一致',
  '{live} of {all} {all|replica|replicas} up; electing a leader needs {needed}[; not open on {closed|node|nodes} {closed}]':
    '{all} 个副本中有 {live} 个在线；选出主副本需要 {needed} 个[；节点 {closed} 上的副本未打开]',
  'only if {dead|node|nodes} {dead} {dead|is|are} lost for good: a replica that is left can lead alone':
    '仅当节点 {dead} 已永久丢失时：可让剩余的副本单独担任主副本',
  'a server that starts waits for a master and for etcd, so bring these back first':
    '服务器启动时会等待 master 和 etcd，请先让它们恢复',
  'the disk of node {node} is full, so it cannot store a vote: free some space there first':
    '节点 {node} 的磁盘已满，无法保存投票：请先在该节点上释放一些空间',
  'a majority is up but has no leader: the replicas cannot reach each other, or an election is running (term {term})':
    '多数副本在线，但没有主副本：副本之间无法通信，或正在选举（任期 {term}）',
  'node {node} is up': '节点 {node} 在线',
  'node {node} runs, but files of its log were deleted, so it gets no new replicas':
    '节点 {node} 在运行，但它的日志文件已被删除，因此不会获得新副本',
  'when it has no only copy of a partition any more, stop it and start a server on a new, empty directory: that gets a new id, and `vearchctl node replace {node} --to NEW` gives it the replicas':
    '不再持有任何分区的唯一副本后，停止它，并在新的空目录上启动一个服务器：后者会得到新的编号，再用 `vearchctl node replace {node} --to NEW` 把副本交给它',
  'node {node} has a valid lease; it was not asked': '节点 {node} 的租约有效；未向它查询',
  'node {node} is down: its lease expired, noticed at {at}': '节点 {node} 已下线：租约过期，于 {at} 发现',
  'node {node} has replicas but is not registered: its lease has just ended, or ended while no master was running':
    '节点 {node} 有副本，但未注册：租约刚刚结束，或结束时没有运行中的 master',
  'node {node} does not exist: no server with this id is known': '节点 {node} 不存在：没有已知的服务器使用该编号',
  'node {node} was stopped in order at {at}, and has no replicas': '节点 {node} 于 {at} 正常停止，没有副本',
  'node {node} has not run[ since {at}], and has no replicas; it was not stopped in order':
    '节点 {node} [自 {at} 起]没有运行，也没有副本；它不是正常停止的',
  'it can be started again, and then gets replicas': '可以重新启动它，之后它会接收副本',
  'it is cordoned, so it gets no replicas before this': '它已隔离，在此之前不接收副本',
  'if it will not come back, its records can be deleted': '如果它不再恢复，可以删除它的记录',
  'node {node} has a valid lease but does not respond: {detail}': '节点 {node} 的租约有效，但无响应：{detail}',
  'node {node} does not respond: {detail}; whether its lease is valid cannot be told, because etcd does not respond either':
    '节点 {node} 无响应：{detail}；etcd 也无响应，无法判断其租约是否有效',
  'node {node} had a valid lease at {at}; it was not asked': '节点 {node} 在 {at} 时租约有效；未向它查询',
  'the lease of node {node} expired, noticed at {at}': '节点 {node} 的租约已过期，于 {at} 发现',
  'it listens at its ports for raft only: it is starting, and opens its partitions':
    '它只在 raft 端口上监听：正在启动并打开其分区',
  'nothing listens at its address: the process is not running': '其地址没有进程监听：进程没有运行',
  'no response from its address: the machine is down or cut off, or the process is frozen':
    '其地址无响应：机器已停机或断网，或者进程被冻结',
  'it runs at its address, but cannot register while etcd is full': '它仍在其地址运行，但 etcd 已满，无法注册',
  'it runs at its address, but its lease expired: it does not reach etcd':
    '它仍在其地址运行，但租约已过期：它无法连接 etcd',
  'it returns with the data on its disk, so bring it back first': '它会带着磁盘上的数据恢复，请先让它恢复',
  'its data directory {directory} had no server_meta.txt when node {successor} started there: if the disk is not mounted or the directory was moved, stop node {successor}, put the directory back and start the server again':
    '节点 {successor} 在其数据目录 {directory} 启动时，该目录中没有 server_meta.txt：如果磁盘未挂载或目录被移走，请停止节点 {successor}，放回该目录，然后重新启动服务器',
  'if its disk was replaced, it returns empty and under a new id, and `vearchctl node replace {node} --to NEW` makes its replicas there':
    '如果它的磁盘已更换，它会以新的编号空着回来，用 `vearchctl node replace {node} --to NEW` 在那里重建它的副本',
  'its log was deleted while it was running, so it cannot return: start a server on a new, empty directory (--data-dir, or global.data in its configuration file); that gets a new id[, and `vearchctl node replace {node} --to NEW` gives it the replicas]':
    '它的日志在运行时被删除，因此无法恢复：请在新的空目录上启动一个服务器（--data-dir，或配置文件中的 global.data）；它会得到新的编号[，再用 `vearchctl node replace {node} --to NEW` 把副本交给它]',
  'if it cannot come back, its replicas can be rebuilt on other servers':
    '如果它无法恢复，可以在其他服务器上重建它的副本',
  'its address {ip} now belongs to node {successor}, which started there without its data':
    '它的地址 {ip} 现在属于节点 {successor}，后者启动时没有它的数据',
  'its lease expires in {ttl} s': '它的租约将在 {ttl} 秒后过期',
  '{count|partition|partitions} {ids} {count|has|have} no leader without it': '没有它，分区 {ids} 就没有主副本',
  'it reports a fault of {ids|partition|partitions} {ids}': '它报告分区 {ids} 有故障',
  'it has {count} {count|replica|replicas} and leads {leaders}': '它有 {count} 个副本，其中 {leaders} 个是主副本',
  'space {space}: {ok} of {count} {count|partition|partitions} ok': '空间 {space}：{count} 个分区中有 {ok} 个正常',
  'it is being created; it is available when every partition has a leader': '正在创建；每个分区都有主副本后即可使用',
  '{made|partition|partitions} {made} {made|is|are} being made for it[, to take the place of {replaces}]':
    '正在为它创建分区 {made}[，用以取代分区 {replaces}]',
  'it was disabled by an administrator': '它已被管理员停用',
  'there is no valid record of space {space}': '没有空间 {space} 的有效记录',
  'the record {key} of a space is missing: no request reaches {partitions|partition|partitions} {partitions} with {docs} {docs|document|documents}':
    '空间记录 {key} 丢失：任何请求都无法访问分区 {partitions}，其中有 {docs} 个文档',
  'the record {key} of a space is damaged: routers that start now do not find {partitions|partition|partitions} {partitions} with {docs} {docs|document|documents}':
    '空间记录 {key} 已损坏：此后启动的路由找不到分区 {partitions}，其中有 {docs} 个文档',
  'registration of node {node}, written under its lease; it disappears when the node is down':
    '节点 {node} 的注册信息，随其租约存在；节点下线后消失',
  'failure record of node {node}, written by a master when the lease of the node expired':
    '节点 {node} 的故障记录，在其租约过期时由 master 写入',
  'record of partition {id}, written by a master when a leader registers; routers find the leader here':
    '分区 {id} 的记录，在主副本注册时由 master 写入；router 据此查找主副本',
  'record of a space, written by a master when the space is created or changed; it lists the nodes with replicas':
    '空间的记录，在创建或修改空间时由 master 写入；其中列出副本所在的节点',
  'engine settings of a space, written by a master': '空间的引擎设置，由 master 写入',
  'record of a database, written by a master when the database is created':
    '数据库的记录，在创建数据库时由 master 写入',
  'index: name of database {id}': '索引：数据库 {id} 的名称',
  'index: id of database {name}': '索引：数据库 {name} 的编号',
  'the last {sequence} id that was assigned': '最近分配的 {sequence} 编号',
  'where node {node} was started and how; it stays until the node is forgotten':
    '节点 {node} 的启动位置和方式；在用 node forget 清除之前一直保留',
  'the router at {address} was started, and was not stopped': '{address} 的 router 已启动，且未正常停止',
  'registration of the router at {ip}, written under its lease': '{ip} 上 router 的注册信息，随其租约存在',
  'a setting for the whole cluster': '整个集群的设置',
  'a user account': '用户账户',
  'a role': '角色',
  'an alias of a space': '空间的别名',
  'registration of a master, written when it starts': 'master 的注册信息，在启动时写入',
  'lock {name}[, held until lease {leaseId} expires]': '锁 {name}[，在租约 {leaseId} 过期之前有效]',
  'what remains to be cleaned up after a space was deleted': '删除空间后尚待清理的内容',
  'progress of a replica change of a partition, or the result of the last one':
    '分区副本变更的进度，或上一次变更的结果',
  'the last {task} of space {db}/{space}': '空间 {db}/{space} 最近一次 {task}（backup 为备份，restore 为恢复）',
  'which master currently runs a background task that only one master may run':
    '某项只能由一个 master 运行的后台任务目前由哪个 master 运行',
  'node {node} is cordoned: it gets no new replicas': '节点 {node} 已隔离：不再接收新副本',
  'a muted finding of the doctor': '已屏蔽的 doctor 检查结果',
  'no known release writes this key': '没有已知版本会写入此键',
  'the key exists: created at revision {created}, last changed at revision {changed}':
    '该键存在：创建于修订版本 {created}，最近修改于修订版本 {changed}',
  'the key does not exist at revision {revision}': '在修订版本 {revision}，该键不存在',
  'the value cannot be read: {reason}': '值无法读取：{reason}',
  '{role} {name}[ at {address}] is {state}': '{role} {name}[（{address}）]的状态为 {state}',
  '{role} {name}[ at {address}] is up': '{role} {name}[（{address}）]在线',
  '{role} {name}[ at {address}] does not respond': '{role} {name}[（{address}）]无响应',
}
