/** The findings of `doctor` and of `upgrade check`. */
export const findingsChinese = {
  'Checked sources: {sources}': '检查的数据来源：{sources}',
  'To repair it: {command}': '修复命令：{command}',
  'cluster[ {name}]': '集群[ {name}]',
  'partition {name}': '分区 {name}',
  'node {name}': '节点 {name}',
  'space {name}': '空间 {name}',
  'database {name}': '数据库 {name}',
  'alias {name}': '别名 {name}',
  'sequence {name}': '序列 {name}',
  'lock {name}': '锁 {name}',
  'key {name}': '键 {name}',
  'master {name}': 'master {name}',
  'router {name}': '路由节点 {name}',
  'configuration {name}': '配置 {name}',
  'partition without a leader': '分区没有主副本',
  'Without a leader the partition cannot be written, and reads may return old data. Electing a leader needs a majority of the replicas up and able to reach each other. Start the missing servers first: that loses no data. `vearchctl why partition ID` shows which servers are missing and why.':
    '没有主副本时分区不可写，读到的可能是旧数据。选出主副本需要多数副本在线且能互相通信。请先启动缺失的服务器：这样不会丢失数据。`vearchctl why partition ID` 显示缺少哪些服务器及原因。',
  'no leader[ (last known: node {leader})]; replicas on nodes {replicas}[; down: {dead}][; not responding: {silent}]':
    '没有主副本[（上次已知在节点 {leader}）]；副本在节点 {replicas}[；已下线：{dead}][；无响应：{silent}]',
  'recorded leader is wrong': '记录的主副本有误',
  'Routers send writes to the recorded leader. If another node leads, or the recorded node has no replica, each write is redirected or fails. The leader registers itself again when it is asked to.':
    'router 把写请求发给记录中的主副本。如果实际的主副本在其他节点，或记录的节点没有副本，每次写入都会被转发或失败。主副本收到请求后会重新注册。',
  'the recorded leader is node {recorded}, but node {elected} leads':
    '记录的主副本在节点 {recorded}，实际在节点 {elected}',
  'the recorded leader is node {recorded}, which has no replica (replicas: {replicas})':
    '记录的主副本在节点 {recorded}，但该节点没有副本（副本：{replicas}）',
  'fewer replicas up than required': '在线副本少于要求',
  'Fewer replicas are up than the space requires. Losing another one may make the partition unavailable or lose data. Start the servers again, or rebuild their replicas on other servers with `vearchctl node replace`.':
    '在线的副本少于空间的要求。再失去一个副本就可能不可用或丢失数据。请重新启动服务器，或用 `vearchctl node replace` 在其他服务器上重建副本。',
  '{live} of {wanted} {wanted|replica|replicas} up[; {dead|node|nodes} {dead} {dead|is|are} down][; {leaseless|node|nodes} {leaseless} {leaseless|runs|run} without a lease][; {silent|node|nodes} {silent} {silent|does|do} not respond: down, cut off or frozen][; no answer from {unanswered|node|nodes} {unanswered}]':
    '{wanted} 个副本中有 {live} 个在线[；节点 {dead} 已下线][；节点 {leaseless} 在运行，但没有租约][；节点 {silent} 无响应：已停机、断网或冻结][；节点 {unanswered} 未应答]',
  'metadata, raft and servers list different replicas': '元数据、raft 与服务器的副本列表不一致',
  'The replicas of a partition are recorded in four places: the record of the space (placement), the record of the partition (routing), the raft group (the members that vote) and the servers (the data). They differ after a membership change that stopped half-way. The raft group is right; the other three are corrected to match it.':
    '分区的副本记录在四处：空间记录（放置）、分区记录（路由）、raft 组（有投票权的成员）和服务器（数据）。成员变更中途停止会使它们不一致。以 raft 组为准，其余三处据此更正。',
  'replicas differ: space record {space}, partition record {record}, raft {raft}, servers with data {running}[; missing on {missing}][; not expected on {extra}]':
    '副本列表不一致：空间记录 {space}，分区记录 {record}，raft {raft}，有数据的服务器 {running}[；缺少 {missing}][；多出 {extra}]',
  'partition record is missing': '缺少分区记录',
  'Routers learn from this record which server leads the partition. Without it, they refuse writes and read from the replicas that the record of the space names; those of Vearch answer partition_not_exist to both. The data exists, so do not create the space again: put the record back.':
    'router 从该记录得知哪台服务器是分区的主副本。没有记录时，它们拒绝写入，并从空间记录所列的副本读取；Vearch 的 router 对两者都返回 partition_not_exist。数据仍然存在，因此不要重新创建空间，而应恢复该记录。',
  'the space lists it, but {key} does not exist[; data is on {nodes|node|nodes} {nodes}]':
    '空间列出了它，但 {key} 不存在[；数据在节点 {nodes}]',
  'partition record belongs to no space': '分区记录不属于任何空间',
  'No request reaches this partition, and Vearch’s clean_task deletes such a record. If the space was deleted on purpose, that is fine. If the record of the space was lost, restore it from a backup first.':
    '没有请求会到达该分区，Vearch 的 clean_task 会删除这样的记录。如果空间是有意删除的，则没有问题；如果空间的记录丢失了，请先从备份恢复。',
  'space {space} of db {db} does not exist; clean_task would delete this partition with {docs} {docs|document|documents}':
    '数据库 {db} 中没有空间 {space}；clean_task 会删除该分区及其 {docs} 个文档',
  'space {space} of db {db} does not list it; it has {docs} {docs|document|documents}':
    '数据库 {db} 的空间 {space} 没有列出它；它有 {docs} 个文档',
  'space without a database': '空间没有所属的数据库',
  'Requests to the space are refused, and Vearch’s clean_task deletes a space whose database record is missing. Restore the database record: its id and name are in the two index keys or in a backup.':
    '对该空间的请求会被拒绝，Vearch 的 clean_task 会删除缺少数据库记录的空间。请恢复数据库记录：其编号和名称在两个索引键或备份中。',
  'the database record {key} is missing, so requests are refused; clean_task would delete the space with partitions {partitions}':
    '缺少数据库记录 {key}，请求会被拒绝；clean_task 会删除该空间及其分区 {partitions}',
  'keys of a database contradict each other': '数据库的键互相矛盾',
  'none of these checks is in the group {}': '这些检查都不属于分组 {0}',
  'A database has three keys: name by id, id by name, and the database record. They are written together. If they differ, a write was interrupted or the keys were edited by hand. The database record is right.':
    '数据库有三个键：由编号查名称、由名称查编号，以及数据库记录。它们一起写入；不一致说明写入被中断，或被手工修改过。以数据库记录为准。',
  'the keys for id {id} and name {called} contradict each other': '编号 {id} 与名称 {called} 的键互相矛盾',
  'missing: {absent}': '缺少：{absent}',
  'server has partitions that are not in the metadata': '服务器上有元数据中不存在的分区',
  'Vearch’s clean_task deletes the data of partitions without a record, immediately and on every server. If you need the data, restore the record (see VC105) before anyone runs clean_task. A whole space can be recovered from its servers, with `vearchctl meta recover --as`. If they were lost when an older backup was restored, `vearchctl meta undo` undoes that on the machine where it was done.':
    'Vearch 的 clean_task 会立即在每台服务器上删除没有记录的分区的数据。如果需要这些数据，请在运行 clean_task 之前恢复记录（见 VC105）。整个空间可以用 `vearchctl meta recover --as` 从其服务器恢复。如果记录是在恢复较早的备份时丢失的，可在执行恢复的机器上用 `vearchctl meta undo` 撤销。',
  '{count} {count|partition has|partitions have} no metadata record; clean_task would delete the data: {partitions}[ and {more} more][; `{action}` deleted the records at {at}]':
    '{count} 个分区没有元数据记录，clean_task 会删除其数据：{partitions}[，另有 {more} 个][；`{action}` 于 {at} 删除了这些记录]',
  'next start of a server would remove data': '服务器下次启动会移除数据',
  'When an original Vearch server starts, it deletes the directory of every partition whose record does not list that server. If the record is wrong, the data is lost. A vearchctl server moves the directory to quarantine, where it is kept for `ps.quarantine_days`. Correct the record, or move the directory away, before the server restarts.':
    '原版 Vearch 服务器启动时，会删除记录中不含该服务器的分区目录。如果记录有误，数据就会丢失。vearchctl 服务器会把目录移入隔离区，并保留 `ps.quarantine_days` 天。请在服务器重启之前更正记录，或把目录移走。',
  'node {node} has its data, but the record lists {owners}; the next start of node {node} deletes that data[ (other copies: {safe})]':
    '节点 {node} 有它的数据，但记录中是 {owners}；节点 {node} 下次启动会删除这些数据[（其他副本：{safe}）]',
  'node {node} has the only known copy, but the record lists {owners}; the next start of node {node} deletes it':
    '节点 {node} 有已知的唯一副本，但记录中是 {owners}；节点 {node} 下次启动会删除它',
  'node {node} has its data, but the record lists {owners}; the next start of node {node} moves that data to quarantine[ (other copies: {safe})]':
    '节点 {node} 有它的数据，但记录中是 {owners}；节点 {node} 下次启动会把这些数据移入隔离区[（其他副本：{safe}）]',
  'node {node} has the only known copy, but the record lists {owners}; the next start of node {node} moves it to quarantine':
    '节点 {node} 有已知的唯一副本，但记录中是 {owners}；节点 {node} 下次启动会把它移入隔离区',
  'failure record is no longer needed': '故障记录已不再需要',
  'A failure record makes the masters recover a server that does not need it. Delete the record with `vearchctl node forget`.':
    '故障记录会使 master 去恢复一台不需要恢复的服务器。请用 `vearchctl node forget` 删除该记录。',
  'recorded as failed since {since}, but no partition has a replica on it':
    '记录为自 {since} 起故障，但其上没有任何分区的副本',
  'recorded as failed since {since}, but it is up': '记录为自 {since} 起故障，但它在线',
  'two servers use the same node id or address': '两台服务器使用同一节点编号或地址',
  'Two servers have the same id, or one address is registered under two ids. Causes: a copied data directory, or a container that got the address of another one. Raft assumes that an id is a single server, but here both can vote. Stop one of them immediately.':
    '两台服务器使用同一编号，或同一地址注册了两个编号。原因：数据目录被复制，或容器得到了其他容器的地址。raft 假定一个编号只对应一台服务器，而这里两台都可以投票。请立即停止其中一台。',
  'node {other} is also registered at {address}': '节点 {other} 也注册在 {address}',
  'the record at {key} contains the id of node {name}': '{key} 的记录中是节点 {name} 的编号',
  'address of a server changed': '服务器地址已改变',
  'Vearch identifies servers by address when they register and when it recovers them. A server that returns at a new address may be refused while its old lease is valid, and a new server at an old address may be mistaken for the failed one. Use node ids instead of addresses in commands.':
    'Vearch 在注册和恢复时按地址识别服务器。换了地址的服务器在旧租约有效期内可能被拒绝，使用旧地址的新服务器可能被误认为故障的那台。在命令中请使用节点编号而不是地址。',
  'its address changed from {before} to {now}': '地址已从 {before} 变为 {now}',
  'id sequence is behind the ids in use': '编号序列落后于已使用的编号',
  'The next id of the sequence is already in use. A new partition could end up in the data directory of an old one. Raise the sequence; it can only be raised.':
    '序列的下一个编号已被使用。新分区可能会用到旧分区的数据目录。请调高序列；序列只能调高。',
  'last assigned id is {last}, but {highest} is in use; the next id may be taken already':
    '最近分配的编号是 {last}，但 {highest} 已被使用；下一个编号可能已被占用',
  'its value {value} is not a number, so nothing can be created': '其值 {value} 不是数字，无法创建任何对象',
  'abandoned lock': '遗留的锁',
  'Requests that need the lock wait until the lock is deleted. Locks that a running process holds are not listed here and must stay.':
    '需要该锁的请求会一直等待，直到锁被删除。仍有进程持有的锁不在此列，必须保留。',
  'its lease {lease} has expired': '它的租约 {lease} 已过期',
  'it has no lease, so it never expires': '它没有租约，不会自动过期',
  'alias of a space that does not exist': '别名指向不存在的空间',
  'Requests through the alias fail. Vearch keeps aliases when it deletes a space.':
    '通过该别名的请求会失败。Vearch 删除空间时不会删除别名。',
  'space {target} does not exist': '空间 {target} 不存在',
  'data directory belongs to another cluster or node': '数据目录属于其他集群或节点',
  'The directory was copied or mounted from another server. A server started with it refuses to start or, worse, joins with the id of the other server. Mount the correct directory.':
    '该目录是从其他服务器复制或挂载来的。用它启动的服务器会拒绝启动，或者更糟：以另一台服务器的编号加入集群。请挂载正确的目录。',
  'it belongs to cluster {theirs}, not to {cluster}': '它属于集群 {theirs}，而不是 {cluster}',
  'it has {count} {count|partition|partitions} but no server_meta.txt; put that file back before you start a server with it':
    '它有 {count} 个分区，但没有 server_meta.txt；请先放回该文件，再用它启动服务器',
  'it belongs to node {node}, but the last id that this cluster assigned is {last}':
    '它属于节点 {node}，但本集群最近分配的编号是 {last}',
  'slots of a space have gaps or overlaps': '空间的槽位有空缺或重叠',
  'A document belongs to the last partition whose first slot is not above the slot of the document. If the order is wrong, some documents cannot be found. Restore the record of the space from a backup.':
    '文档属于起始槽位不大于其槽位的最后一个分区。顺序有误时，部分文档无法找到。请从备份恢复空间的记录。',
  'partition {partition} starts at slot {slot}, but the previous one starts at {before}; documents go to the wrong partition':
    '分区 {partition} 从槽位 {slot} 开始，而前一个从 {before} 开始；文档会写入错误的分区',
  'the first partition, {partition}, starts at slot {slot} instead of 0':
    '第一个分区 {partition} 从槽位 {slot} 开始，而不是 0',
  'replica far behind its leader': '副本远远落后于主副本',
  'A replica that is this far behind does not serve reads and cannot take over if the leader fails. It may be rebuilding, short of disk or network bandwidth, or stuck. Check whether the lag shrinks within a minute.':
    '落后这么多的副本不提供读取，主副本故障时也无法接任。它可能正在重建、磁盘或网络带宽不足，或已卡住。请观察一分钟内落后量是否减少。',
  'node {node} is {lag} log {lag|entry|entries} behind (limit: {allowed})':
    '节点 {node} 落后 {lag} 条日志（上限：{allowed}）',
  'wait until node {node} has applied its log: entry {applied} of {commit}':
    '请等待节点 {node} 应用完日志：第 {applied}/{commit} 条',
  'replicas have different content': '副本内容不同',
  'replicas share a host, rack or zone': '副本位于同一主机、机架或可用区',
  'The configured strategy keeps replicas on different hosts, racks or zones. Here a single failure stops several replicas. Move one of them.':
    '配置的策略要求副本位于不同的主机、机架或可用区。这里一次故障会使几个副本同时下线。请移走其中一个。',
  'the replicas on nodes {nodes} share {name} {label}': '节点 {nodes} 上的副本位于同一 {name}：{label}',
  'load is unbalanced': '负载不均',
  'A server with many more replicas or leaders than the others is a bottleneck, and losing it has the largest impact. Vearch does not move replicas by itself: rebalance.':
    '副本或主副本远多于其他服务器的那台是瓶颈，失去它影响最大。Vearch 不会自动移动副本：请执行再平衡。',
  'node {node} has {most} {most|replica|replicas}, node {other} has {least} (pool {pool})':
    '节点 {node} 有 {most} 个副本，节点 {other} 有 {least} 个（资源池 {pool}）',
  'node {node} leads {most} {most|partition|partitions}, node {other} leads {least} (pool {pool})':
    '节点 {node} 有 {most} 个主副本，节点 {other} 有 {least} 个（资源池 {pool}）',
  'disk or memory nearly full': '磁盘或内存将满',
  'Above resource_limit_rate, partitions refuse writes until space is freed. Delete data, move partitions away or add disks before that limit is reached. A server takes the limit from its own configuration file; one that is far below 0.9 can be raised there. The disk of a master holds the metadata, which no limit protects: free space there, or enlarge the disk.':
    '超过 resource_limit_rate 后，分区拒绝写入，直到空间释放。请在达到该限制之前删除数据、移走分区或增加磁盘。每个服务器从自己的配置文件读取该限制；如果它远低于 0.9，可以在那里调高。master 的磁盘存放元数据，没有任何上限保护它：请释放该磁盘的空间或扩容。',
  'the disk that holds its metadata is {used} full; when it is full, this master cannot store changes':
    '存放其元数据的磁盘已用 {used}；磁盘写满后，此 master 无法保存更改',
  'disk {used} full; at {limit} (resource_limit_rate) its partitions refuse writes':
    '磁盘已用 {used}；达到 {limit}（resource_limit_rate）时其分区拒绝写入',
  'disk {used} full, above the limit of {limit} (resource_limit_rate); no partition refuses writes for it now[; stuck on it: {stuck|partition|partitions} {stuck}]':
    '磁盘已用 {used}，超过上限 {limit}（resource_limit_rate）；目前没有分区因此拒绝写入[；其上停滞的分区：{stuck}]',
  'disk {used} full, above the limit of {limit} (resource_limit_rate): partitions on it refuse writes[; stuck on it: {stuck|partition|partitions} {stuck}]':
    '磁盘已用 {used}，超过上限 {limit}（resource_limit_rate）：其上的分区拒绝写入[；其上停滞的分区：{stuck}]',
  'memory {used} full; at {limit} (resource_limit_rate) its partitions refuse writes':
    '内存已用 {used}；达到 {limit}（resource_limit_rate）时其分区拒绝写入',
  'memory {used} full, above the limit of {limit} (resource_limit_rate); no partition refuses writes for it now':
    '内存已用 {used}，超过上限 {limit}（resource_limit_rate）；目前没有分区因此拒绝写入',
  'memory {used} full, above the limit of {limit} (resource_limit_rate): partitions on it refuse writes':
    '内存已用 {used}，超过上限 {limit}（resource_limit_rate）：其上的分区拒绝写入',
  'it refuses writes: its leader, node {leader}, is out of disk space or memory':
    '拒绝写入：主副本所在的节点 {leader} 磁盘空间或内存不足',
  'it refuses writes: an operator has marked it as exhausted; to lift the mark, send POST /partitions/resource_limit with {body} to a master':
    '拒绝写入：运维人员已将它标记为资源耗尽；要取消标记，请向 master 发送 POST /partitions/resource_limit，请求体为 {body}',
  'it refuses writes: the disk of its leader, node {leader}, is {used} full, above the limit of {limit} (resource_limit_rate)':
    '拒绝写入：主副本所在的节点 {leader} 磁盘已用 {used}，超过上限 {limit}（resource_limit_rate）',
  'it refuses writes: the memory of its leader, node {leader}, is {used} full, above the limit of {limit} (resource_limit_rate)':
    '拒绝写入：主副本所在的节点 {leader} 内存已用 {used}，超过上限 {limit}（resource_limit_rate）',
  'index missing or failed': '索引缺失或构建失败',
  'Without an index, a search compares every vector. The log of the server says why a build failed. Remove the cause, then send POST /index/rebuild with db_name and space_name to a router.':
    '没有索引时，搜索会逐一比较每个向量。服务器的日志说明了构建失败的原因。请先排除原因，再向 router 发送带有 db_name 和 space_name 的 POST /index/rebuild。',
  'partitions lack an index of their space: vearchctl doctor VC124': '有分区缺少其空间的索引：vearchctl doctor VC124',
  'node {node} lacks the index {index}: a change is under way or is being reverted; if this stays, repeat the drop':
    '节点 {node} 缺少索引 {index}：变更正在进行或正在撤回；如果一直如此，请重新删除该索引',
  'node {node}: index build failed for {indexes}': '节点 {node}：索引 {indexes} 构建失败',
  'node {node}: {docs} documents without an index; every search scans all of them':
    '节点 {node}：{docs} 个文档没有索引；每次搜索都会扫描全部文档',
  'etcd is large, fragmented or has errors': 'etcd 过大、碎片过多或有错误',
  'etcd keeps history until it is compacted, and does not free disk space until it is defragmented. At its quota etcd raises an alarm and refuses every write: no failover, no new spaces.':
    'etcd 在压缩前保留历史，在碎片整理前不释放磁盘空间。达到配额时 etcd 会告警并拒绝所有写入：无法切换主副本，也无法创建空间。',
  '{used} of the quota is used ({bytes} bytes); when it is full, etcd refuses all writes. Compact it, then defragment it':
    '已用配额的 {used}（{bytes} 字节）；用尽后 etcd 拒绝所有写入',
  'etcd member reports: {errors}': 'etcd 成员报告：{errors}',
  'its etcd member does not respond: {errors}': '其 etcd 成员无响应：{errors}',
  'etcd has reached its quota and refuses every change ({errors}): compact it, defragment it, then clear the alarm':
    'etcd 已达到配额，拒绝所有修改（{errors}）：请压缩历史、整理碎片，然后清除告警',
  'fragmented: {unused} bytes of the file are unused': '碎片过多：文件中有 {unused} 字节未使用',
  'masters and etcd members differ': 'master 与 etcd 成员不一致',
  'Each master registers itself under /member/. Routers and servers read their list of masters from there: they try a surplus entry in vain and never use a master that is missing.':
    '每个 master 在 /member/ 下登记自己。router 和服务器从那里读取 master 列表：多余的条目会被白白尝试，缺少的 master 永远不会被使用。',
  'it is a member of etcd, but {key} does not exist': '它是 etcd 的成员，但 {key} 不存在',
  'it is registered as member {id}, which etcd does not have': '它登记为成员 {id}，但 etcd 中没有该成员',
  'clocks differ': '时钟不一致',
  'Vearch orders registrations and recoveries by system time. If clocks differ, an older change can win. Run NTP on all machines, including this one.':
    'Vearch 按系统时间排列注册和恢复的先后。时钟不一致时，较旧的更改可能生效。请在所有机器上运行 NTP，包括本机。',
  'its clock differs from this machine by {seconds} s': '其时钟与本机相差 {seconds} 秒',
  'its record is dated {seconds} s in the future: the clock of a master is or was fast, or this one is slow; with correct clocks, this ends by itself at that time':
    '其记录的时间比当前时间晚 {seconds} 秒：某个 master 的时钟现在或曾经偏快，或本机偏慢；时钟正确时，到那个时间此项会自行消失',
  'versions differ': '版本不一致',
  'Different versions are fine during an upgrade. Finish the upgrade: running them permanently is a risk.':
    '升级过程中版本不同没有问题。请完成升级：长期混用有风险。',
  'versions in use: {versions}': '正在使用的版本：{versions}',
  'setting has no effect': '配置项不起作用',
  'Vearch silently ignores keys that it does not know, so a mistyped or outdated setting has no effect. The configuration files that Vearch ships contain some.':
    'Vearch 会忽略不认识的配置项且不作提示，因此写错或过时的设置不起作用。Vearch 自带的配置文件里就有。',
  '{text}; {hint}': '{text}；{hint}',
  'insecure settings': '存在不安全配置',
  'The configuration files that Vearch ships set signkey to "secret", which is also the password of root, and its masters let any server register. Set your own signkey before the first start, or later as "The signkey" in docs/accounts.md says: root keeps the old one as its password until that is changed too. Block access to the masters from outside. A [tls] table encrypts HTTP, which carries passwords and the signkey, only with http = true; set it in the files of all nodes, and give clients https addresses.':
    'Vearch 自带的配置文件把 signkey 设为 "secret"，它也是 root 的密码，而且 master 允许任何服务器注册。请在第一次启动前设置自己的 signkey，或之后按 docs/accounts.md 中的“The signkey”操作：root 的密码在另行修改之前仍是旧的 signkey。请禁止从外部访问 master。HTTP 会携带密码和 signkey，[tls] 表只有在 http = true 时才加密 HTTP；请在所有节点的文件中设置它，并让客户端使用 https 地址。',
  'this default password is publicly known; with it, anyone can register servers':
    '这是公开的默认密码，任何人都可以用它注册服务器',
  'authentication is off: anyone who can reach a master can register servers':
    '未启用认证：能访问 master 的人都可以注册服务器',
  '[tls] is set without http = true: passwords and documents travel to masters and routers as plain text':
    '设置了 [tls]，但没有 http = true：密码和文档以明文发往 master 和 router',
  '[tls] is set without http = true: documents travel to and from routers as plain text':
    '设置了 [tls]，但没有 http = true：文档以明文进出 router',
  'no recent metadata backup': '近期没有备份元数据',
  'The metadata is small, and the cluster does not work without it. A backup takes a second. `vearchctl meta restore --simulate` shows what restoring it would do.':
    '元数据很小，但没有它集群就无法工作。备份只需一秒。`vearchctl meta restore --simulate` 显示恢复备份会产生什么影响。',
  'last backup from this machine: {at}': '本机上次备份：{at}',
  'never backed up from this machine': '从未在本机备份',
  'wrong number of partitions': '分区数量不对',
  'A space has partition_num partitions, or that many for each of its ranges if it has a partition rule. Another number means that a create, expand or drop stopped half-way.':
    '空间有 partition_num 个分区；有分区规则时，每个范围各有这么多。数量不符说明创建、扩容或删除中途停止。',
  'it has {has} {has|partition|partitions} instead of {wanted}': '它有 {has} 个分区，应为 {wanted} 个',
  'unreadable metadata record': '元数据记录无法读取',
  'The value does not match its key: it is not JSON, or its fields have the wrong types. Programs that read the record fail or skip it. Check the history of the key and restore the last valid value.':
    '值与键不符：不是 JSON，或字段类型有误。读取该记录的程序会失败或跳过它。请查看该键的历史，并恢复最后一个有效的值。',
  'it cannot be read: {reason}[; it is the record of space {space}]': '无法读取：{reason}[；这是空间 {space} 的记录]',
  'server runs but does not respond': '服务器在运行但无响应',
  'The server has a valid lease, or accepts connections, but does not respond. A busy machine explains that, and so does a frozen process. A frozen process keeps its lease as long as one of its threads renews it, and requests to it hang. Check the process and its log, then restart it.':
    '服务器的租约有效，或者它接受连接，但无响应。机器繁忙或进程冻结都会如此。冻结的进程只要还有线程续约，租约就一直有效，而发给它的请求会挂起。请查看进程和日志，然后重启它。',
  'not responding at {address}: {detail}': '{address} 无响应：{detail}',
  '{address} accepts connections but does not respond: the process is busy or frozen, and requests to it hang; if this lasts, end it and start it again':
    '{address} 接受连接但无响应：进程繁忙或已冻结，发给它的请求会挂起；如果持续如此，请结束它并重新启动',
  'it is not running, and another program listens at its address {address}: end that or change ps.rpc_port, then start the server':
    '它没有运行，其地址 {address} 被另一个程序占用：请结束该程序或修改 ps.rpc_port，然后启动服务器',
  'no response from {address} in time; the process may be frozen, and requests to it hang':
    '{address} 未及时响应；进程可能已冻结，发给它的请求会挂起',
  'wrong server at this address': '该地址由其他节点应答',
  'The server at a known address has another node id or belongs to another cluster. Its answers are ignored. Either the address was reused, or the metadata belongs to another cluster than the servers.':
    '该地址上的服务器使用另一个节点编号，或属于另一个集群。它的应答会被忽略。可能是地址被重用，或元数据与服务器不属于同一集群。',
  'wrong server at this address: {detail}': '该地址由其他服务器应答：{detail}',
  'partition belongs to two spaces': '分区属于两个空间',
  'A partition belongs to one space. If two records list it, one was copied by hand, or the id was assigned twice: see VC114. The record of the partition names its space. Export what the other space has in partitions of its own, then delete that space with --purge; this partition stays.':
    '一个分区只属于一个空间。两条记录都列出它，说明其中一条是手工复制的，或编号被分配了两次：参见 VC114。分区的记录指明了它所属的空间。请先导出另一个空间自有分区中的数据，再用 --purge 删除该空间；此分区会保留。',
  'listed by several spaces: {spaces}[; it belongs to {owner}]': '多个空间都列出了它：{spaces}[；它属于 {owner}]',
  'damaged replica': '副本已损坏',
  'No stored copy of the replica matches its checksums: the disk is faulty, or power failed. A vearchctl server copies the replica from another one by itself if one responds. The repair removes the replica and adds it again, copied from the leader; it is refused for the last copy. If somebody deleted the files under a running server, it still has them open: move the replica to another server before it stops. Check the disk with `vearchctl partitions disk --verify`.':
    '该副本在磁盘上的所有数据都与校验和不符：磁盘故障，或曾断电。如有其他副本响应，vearchctl 服务器会自动从中复制。修复操作会移除该副本，再从主副本复制并重新添加；如果它是最后一份则拒绝。如果有人在服务器运行时删除了文件，服务器仍打开着这些文件：请在它停止之前把副本移到其他服务器。请用 `vearchctl partitions disk --verify` 检查磁盘。',
  'node {node} cannot open its replica: the data on disk is damaged': '节点 {node} 无法打开其副本：磁盘上的数据已损坏',
  'node {node} cannot open its replica, and no intact replica was found[; {others|node|nodes} {others} may have one]':
    '节点 {node} 无法打开其副本，也没有找到其他完好的副本[；节点 {others} 可能有]',
  'the files of the replica on node {node} were deleted; it can be read until the server stops':
    '节点 {node} 上该副本的文件已被删除；在该服务器停止之前仍可读取',
  'do not stop or restart node {node}: it has the only copy, which can be read until it stops, because its files were deleted[; {others|node|nodes} {others} may have another]':
    '不要停止或重启节点 {node}：唯一的副本在该节点上，其文件已被删除，只有在它停止之前才能读取[；节点 {others} 可能有另一份]',
  'router does not serve': '路由节点不提供服务',
  'Clients reach documents only through a router. Routers have no data: start the router again on its machine, or start one on another machine and point the clients to it. A router that does not reach etcd works with outdated metadata. `vearchctl router forget` removes one that will not come back, or the former address of one.':
    '客户端只能通过路由节点访问文档。路由节点不保存数据：请在其机器上重新启动，或在另一台机器上启动一个并让客户端改用它。连不上 etcd 的路由节点使用的是过时的元数据。`vearchctl router forget` 可移除不会再回来的路由节点，或其以前的地址。',
  'not responding: {detail}; start it again': '无响应：{detail}；请重新启动',
  'router {router} runs, but does not reach etcd, so it does not notice changes of spaces, servers and accounts':
    '路由节点 {router} 在运行，但连不上 etcd，因此无法得知空间、服务器和账户的变更',
  'it runs, but clients refuse its expired certificate': '它在运行，但客户端拒绝其已过期的证书',
  'accepts connections but does not respond: the process is busy or frozen; if this lasts, end it and start it again':
    '接受连接但无响应：进程繁忙或已冻结；如果持续如此，请结束它并重新启动',
  'it is not running, and another program listens at its address ({detail}): end that or change router.port, then start the router':
    '它没有运行，其地址被另一个程序占用（{detail}）：请结束该程序或修改 router.port，然后启动路由节点',
  'no router is running, so clients cannot reach the documents[; {placeholder} stands for the configuration file of the cluster]':
    '没有运行中的路由节点，客户端无法访问文档[；{placeholder} 代表集群的配置文件]',
  'server did not open a replica that it has': '服务器没有打开它已有的副本',
  'A server opens the replicas that the metadata lists for it when it starts. If the record was wrong or missing at that moment, the data stays on its disk, closed. Restart the server: that loses nothing. If access to a file is denied, give the data directory to the user of the server with `chown -R`; the server then opens the replica by itself.':
    '服务器在启动时打开元数据为其列出的副本。如果当时记录有误或缺失，数据会留在磁盘上而不被打开。请重启该服务器：不会丢失任何数据。如果访问某个文件被拒绝，请用 `chown -R` 把数据目录交给该服务器的用户；之后服务器会自行打开副本。',
  'node {node} serves its replica again when its data of an earlier version is converted: {progress}':
    '节点 {node} 正在转换旧版本的数据，完成后其副本即恢复服务：{progress}',
  'node {node} cannot open its replica: {error}': '节点 {node} 无法打开其副本：{error}',
  'node {node} has its replica on disk but did not open it: {reason}':
    '节点 {node} 的磁盘上有副本，但没有打开：{reason}',
  'master or etcd does not respond': 'master 或 etcd 无响应',
  'Without etcd, documents can be written and read, but nothing in the metadata can be changed and no failed server is replaced. A master that manages an etcd member starts it again, with its data.':
    '没有 etcd 时，文档仍可读写，但元数据无法更改，失效的服务器也不会被替换。管理 etcd 成员的 master 会用其原有数据重新启动它。',
  'not responding: {detail}': '无响应：{detail}',
  'not responding, and no master is registered at this address ({detail}): start it; if it was removed, that needs an empty data directory, or take it out of the configuration files':
    '无响应，且该地址没有注册任何 master（{detail}）：请启动它；如果它已被移除，需要使用空的数据目录，或将其从配置文件中删去',
  'it is not running, and another program listens at its address ({detail}): end that or change api_port, then start the master':
    '它没有运行，其地址被另一个程序占用（{detail}）：请结束该程序或修改 api_port，然后启动 master',
  'replicas of a partition are changing': '分区的副本正在变更',
  'A master is moving, adding or removing a replica, for example for `vearchctl partitions move`. Until it has finished, the records, the raft group and the servers list different replicas, which is no fault. The partition can be written and read. A change to a server that is down waits until that returns, or until it is cancelled.':
    '某个 master 正在移动、添加或移除副本，例如执行 `vearchctl partitions move`。完成之前，记录、raft 组和服务器列出的副本不同，这不是故障。该分区可以读写。如果目标服务器已宕机，变更会一直等待，直到它恢复或变更被取消。',
  'is moving from node {from} to node {to}[; it waits for {waits}]':
    '正在从节点 {from} 移到节点 {to}[；正在等待 {waits}]',
  'gets a replica on node {to}[; it waits for {waits}]': '正在节点 {to} 上添加副本[；正在等待 {waits}]',
  'gives up its replica on node {from}[; it waits for {waits}]': '正在移除节点 {from} 上的副本[；正在等待 {waits}]',
  'server is cordoned': '服务器已隔离',
  'A cordoned server gets no new replicas. `vearchctl node drain` cordons a server first, and it stays cordoned if the drain is interrupted. Continue the drain, or let the server take replicas again with `vearchctl node uncordon`.':
    '已隔离的服务器不再接收新副本。`vearchctl node drain` 会先隔离服务器；如果它中断，服务器仍处于隔离状态。请继续运行它，或用 `vearchctl node uncordon` 让该服务器重新接收副本。',
  'it gets no new replicas since {since}[ ({reason})], and no replica is being moved off it':
    '自 {since} 起不接收新副本[（{reason}）]，也没有副本正从它移走',
  'files of a running server were deleted': '运行中的服务器的文件被删除',
  'Somebody deleted the log of a server while it was running. The server still has the files open and answers reads, but what it holds is lost when it stops, so it refuses writes and new replicas. Move away every partition of which it has the only copy, then stop it and start a server on a new, empty directory. That gets a new id, which takes over the other replicas with `vearchctl node replace`.':
    '有人在服务器运行时删除了它的日志。服务器仍打开着这些文件，可以应答读取，但它停止时，所保存的数据就会丢失，因此它拒绝写入和新副本。请先移走唯一副本在该服务器上的每个分区，再停止它，并在新的空目录上启动一个服务器。后者会得到新的编号，并通过 `vearchctl node replace` 接管其余副本。',
  '{file} was deleted while the server was running: what it holds is lost when it stops':
    '{file} 在服务器运行时被删除：服务器停止时，所保存的数据就会丢失',
  'partition without documents': '没有文档的分区',
  'Documents are spread evenly over the partitions of a space, so one that has none while the others have many has lost them, for example when its only copy was lost and it began anew. `vearchctl why partition` names copies that servers still have. Without one, restore a backup of the space or load the documents again. If they were deleted on purpose, mute the finding. A partition is compared with the others of its space, or of its range. So the check does not see that the only partition there has lost its documents, which looks like a new space; `vearchctl why partition` does, as long as a server has a copy in quarantine.':
    '文档均匀分布在空间的各个分区中。如果某个分区没有文档，而其他分区有很多，则它的文档已丢失，例如唯一的副本丢失后重新开始。`vearchctl why partition` 会列出服务器仍保留的副本。如果没有，请恢复该空间的备份，或重新导入文档。如果文档是有意删除的，请屏蔽此结果。分区只与同一空间或同一范围内的其他分区比较，因此无法发现唯一分区丢失文档的情况：它看起来像一个新空间。只要有服务器在隔离区中保留副本，`vearchctl why partition` 就能发现。',
  'it has no documents, and its neighbours have {average} on average: its own were lost or deleted':
    '它没有文档，而相邻分区平均有 {average} 个：它的文档已丢失或被删除',
  'the account root is missing': '账户 root 缺失',
  'With authentication, clients and commands log in as this account. Write its record back. If the history of etcd no longer has it, restart a master: it creates the account again, with the signkey as the password.':
    '启用认证时，客户端和命令都用该账户登录。请写回它的记录。如果 etcd 的历史中已没有该记录，请重新启动一个 master：它会重新创建该账户，并以 signkey 为密码。',
  'its record is missing, so its requests are refused': '其记录缺失，因此它的请求会被拒绝',
  'the records of all spaces are lost': '所有空间的记录都已丢失',
  'Servers have data, but there is no record of any space, for example because the directory of the master was lost. Stop the partition servers, restore a backup of the metadata, and start them again. Without a backup, VC109 tells how to recover each space from its servers. Create no space before: a new partition could get the id of an old one. If the spaces were deleted on purpose, mute this finding.':
    '服务器上有数据，但没有任何空间的记录，例如 master 的目录已丢失。请停止分区服务器，恢复元数据的备份，再重新启动它们。如果没有备份，VC109 会说明如何从服务器恢复每个空间。在此之前不要创建任何空间：新分区可能会得到旧分区的编号。如果空间是有意删除的，请屏蔽此结果。',
  'servers have data of {count} {count|partition|partitions}, but there is no record of any space: {partitions}[ and {more} more]':
    '服务器上有 {count} 个分区的数据，但没有任何空间的记录：{partitions}[，另有 {more} 个]',
  'the records of {count} {count|partition|partitions}, which were there {age} ago, are gone: {partitions}[ and {more} more]':
    '{age} 前还有 {count} 个分区的记录，现在都不见了：{partitions}[，另有 {more} 个]',
  'writes that are not confirmed': '写入未得到确认',
  'A write is confirmed when a majority of the replicas has stored it. Here the leader is up, but too few of the others store anything, so it refuses writes. A blocked raft port shows as VC156 within 20 seconds. Otherwise their disks are usually full: free some space there, for example with `vearchctl partitions quarantine clear`, or move the replicas to other servers. Writes then go on by themselves.':
    '多数副本保存了写入，写入才算确认。这里主副本在线，但保存新数据的副本不足，因此拒绝写入。如果是 raft 端口被阻断，20 秒内会报告 VC156。否则通常是磁盘已满：请在那些服务器上腾出空间，例如使用 `vearchctl partitions quarantine clear`，或把副本移到其他服务器。写入随后会自动恢复。',
  'it refuses writes: the {nodes|replica|replicas} on {nodes|node|nodes} {nodes} {nodes|stores|store} nothing new':
    '它拒绝写入：节点 {nodes} 上的副本没有保存任何新数据',
  'router or master without contact to servers': '路由节点或 master 与服务器失去联系',
  'The servers answer commands, but not this router or master. The clients of such a router get errors or partial answers, and such a master fails to create spaces, move replicas and make backups; another master takes over its background tasks only when it is stopped. Either it has another global.signkey or [tls] than the servers, or something blocks their rpc_port for its machine. `vearchctl node ping` on that machine, with its configuration file, shows which.':
    '这些服务器能响应命令，但不响应该路由节点或 master。这样的路由节点会向客户端返回错误或不完整的结果，这样的 master 无法创建空间、迁移副本或备份；只有停止它之后，其他 master 才会接管它的后台任务。可能是它的 global.signkey 或 [tls] 与服务器不同，也可能是从它所在的机器无法访问服务器的 rpc_port。在该机器上用它的配置文件运行 `vearchctl node ping` 即可区分。',
  'it does not reach {nodes|node|nodes} {nodes}: {detail}': '它无法连接节点 {nodes}：{detail}',
  'server without contact to leaders': '服务器与主副本失去联系',
  'The server answers commands, but it has no contact with the leaders of its partitions, so its replicas get no new documents. Something between the servers blocks the raft ports, for example a firewall. `vearchctl node ping` tries each port from this machine; try them also from the leaders.':
    '该服务器能响应命令，但与其分区的主副本失去联系，因此它的副本得不到新文档。服务器之间的 raft 端口可能被阻断，例如被防火墙拦截。`vearchctl node ping` 会从本机逐个测试端口；请同时在主副本所在的服务器上测试。',
  'it answers commands, but has no contact with the leaders of {count} {count|partition|partitions}: {examples}[ and {more} more]':
    '它能响应命令，但与 {count} 个分区的主副本失去联系：{examples}[，另有 {more} 个]',
  'runs {version}, which is newer than this program ({own}): an older version refuses newer data':
    '运行的版本是 {version}，比本程序（{own}）更新：旧版本会拒绝较新的数据',
  'is not a server of this program, which cannot open its data; copy it with vearchctl migrate instead':
    '不是本程序的服务器，本程序无法打开其数据；请改用 vearchctl migrate 复制',
  '{count} {count|partition|partitions} cannot be written while {nodes|this server restarts|these servers restart}: {examples}[ and {more} more]':
    '服务器重启期间，{count} 个分区不可写：{examples}[，另有 {more} 个]',
  '{what}: this version writes format {to}, the running one reads formats up to {from}, so there is no way back to it':
    '{what}：本版本写入格式 {to}，正在运行的版本最高只能读取格式 {from}，因此无法退回该版本',
  'the way back closes when somebody stores null or changes the number of partitions of a space: the running version cannot read that. Wait with both until every server runs this version':
    '一旦有人存储 null 或修改空间的分区数，就无法再退回：正在运行的版本无法读取这些内容。请等所有服务器都运行本版本后再这样做',
  '{what}: the running version writes format {from}, this one reads formats up to {to}':
    '{what}：正在运行的版本写入格式 {from}，本版本最高只能读取格式 {to}',
  'the raft log may have entries that this version does not know': 'raft 日志可能包含本版本不认识的条目',
  '{what} in {directory}: format {found} was found, this version reads formats up to {to}':
    '{directory} 中的{what}：格式为 {found}，本版本最高只能读取格式 {to}',
  '{what} in {directory}: format {found} was found, which this version reads and replaces by {to}':
    '{directory} 中的{what}：格式为 {found}，本版本可以读取，并会改写为格式 {to}',
  '{directory} has no data of a partition server, so nothing was checked there':
    '{directory} 中没有分区服务器的数据，因此未作检查',
  'converts {partitions} {partitions|replica|replicas} with {documents} {documents|document|documents} to the new engine, in about {time}; a replica serves again when it is converted. That needs {needed} MB of free disk[, and {free} MB are free]':
    '将把 {partitions} 个副本（共 {documents} 个文档）转换为新引擎的格式，约需 {time}；副本转换完成后即恢复服务。这需要 {needed} MB 可用磁盘空间[，当前可用 {free} MB]',
  'needs {needed} MB of free disk to convert its largest replica to the new engine, and only {free} MB are free; the replica would stay closed':
    '将其最大的副本转换为新引擎的格式需要 {needed} MB 可用磁盘空间，但只有 {free} MB 可用；该副本将保持关闭',
  'this installation lacks the optional package {name}, without which servers cannot convert their data; it is needed on every machine with a partition server':
    '此安装缺少可选软件包 {name}，没有它服务器无法转换数据；每台运行分区服务器的机器都需要它',
  'nodes open this port for metrics and probes: {port}. The running version ignores it':
    '节点会打开此端口，用于监控指标和探针：{port}。正在运行的版本忽略此项',
  'routers serve a web page for operators at /ui; false turns it off':
    '路由节点在 /ui 提供供运维人员使用的网页；设为 false 可关闭',
  'traces are sent to {host}. The running version ignores this section':
    '追踪数据会发送到 {host}。正在运行的版本忽略此配置段',
  'replicas differ after log entry {applied}: documents {docs}, highest docid {maxDocids}[; {wrong|node|nodes} {wrong} {wrong|differs|differ} from the majority]':
    '应用到第 {applied} 条日志后副本内容不同：文档数 {docs}，最大 docid {maxDocids}[；节点 {wrong} 与多数副本不同]',
  'Replicas that have applied the same log entry must have the same content. If they differ, one of them has lost or gained data (corrupt disk, copied directory). If a majority agrees, the repair puts the other replica into quarantine and copies it again from the leader. Otherwise compare them with `vearchctl partitions verify ID --deep`.':
    '应用到同一条日志的副本内容必须相同。不同说明其中一个丢失或多出了数据（磁盘损坏、目录被复制）。如果多数副本一致，修复会把另一个副本移入隔离区，并从主副本重新复制。否则请用 `vearchctl partitions verify ID --deep` 比较。',
  'no partition server is registered, so no document can be stored': '没有已注册的分区服务器，因此无法存储文档',
  'no partition server': '没有分区服务器',
  'A cluster stores documents on its partition servers alone. Without one, no space can be created.':
    '集群只在分区服务器上存储文档。没有分区服务器就无法创建空间。',
  'a certificate expires or has expired': '证书即将过期或已过期',
  'A certificate that a process uses, or that of its authority, expires within 30 days or has expired. Replace cert_file and key_file on that machine: the process uses them within seconds, without a restart. For a new authority, first add it to ca_file on all machines and restart all nodes, because etcd and its clients read that file only at their start.':
    '某个进程使用的证书或其颁发机构的证书将在 30 天内过期，或已经过期。请替换那台机器上的 cert_file 和 key_file：进程会在几秒内使用它们，无需重启。如需更换颁发机构，请先在所有机器上把它加入 ca_file 并重启所有节点，因为 etcd 及其客户端只在启动时读取该文件。',
  'the certificate {name} expires at {at}, within {days} {days|day|days}: replace its file':
    '证书 {name} 将于 {at} 过期（{days} 天之内）：请替换其文件',
  'the certificate {name} expired at {at}: open connections work, but no new one can be made until its file is replaced':
    '证书 {name} 已于 {at} 过期：已建立的连接仍可使用，但在替换其文件之前无法建立新连接',
  'the certificate of node {node} has expired': '节点 {node} 的证书已过期',
  'the metadata is older than the servers': '元数据比服务器上的数据旧',
  'Servers have documents in partitions that were created after the state that etcd has now. Stop the partition servers, restore newer records, and start them again. A machine on which commands ran before keeps a copy of the records, which the finding then names; otherwise use a newer backup, or recover each space as VC109 tells. Try it with --simulate first, because spaces that the file lacks lose their records. Do not run clean_task before: it deletes these partitions.':
    '服务器上有些含文档的分区是在 etcd 当前状态之后创建的。请停止分区服务器，恢复较新的记录，再启动它们。之前运行过命令的机器会保留一份记录副本，此时检查结果会给出该文件；否则请使用较新的备份，或按 VC109 的说明恢复每个空间。请先用 --simulate 试运行，因为文件中没有的空间会失去其记录。在此之前不要运行 clean_task：它会删除这些分区。',
  'the metadata is older than the servers, as after a restore of etcd: no request reaches the documents of {count} newer {count|partition|partitions}: {examples}[ and {more} more]':
    '元数据比服务器上的数据旧，例如 etcd 被恢复之后：请求无法访问 {count} 个较新分区的文档：{examples}[ 以及另外 {more} 个]',
  'the majority of masters is lost': 'master 失去多数派',
  'Each master runs a member of etcd, which works only while a majority of its members does. Routers and partition servers that run keep serving documents. Start the masters again, with their data. If that is lost, go on with the data of one master (vearchctl master etcd recover), or, if none has any, with a backup (vearchctl meta restore); docs/recovery.md has the steps.':
    '每个 master 运行一个 etcd 成员，只有多数成员在工作时 etcd 才能工作。正在运行的 router 和分区服务器会继续提供文档。请带着原有数据重新启动这些 master。若数据已丢失，请用一个 master 的数据继续（vearchctl master etcd recover）；若都没有数据，请用备份（vearchctl meta restore）；步骤见 docs/recovery.md。',
  '{count} of {all} masters do not respond, so etcd has lost its majority: until they return, no space or account can be changed, no failed server is replaced, and no server or router can start; if their disks are lost, see vearchctl master etcd recover --help':
    '{all} 个 master 中有 {count} 个无响应，etcd 已失去多数派：在它们恢复之前，无法更改空间或账户，故障的服务器不会被替换，服务器和 router 也无法启动；若它们的磁盘已丢失，请参阅 vearchctl master etcd recover --help',
  'node {node} has failed every {call} for {time}, {count} in all: {error}':
    '节点 {node} 的所有 {call} 已持续失败 {time}，共 {count} 次：{error}',
  'node {node} applies no new entries: its engine or its disk is slow or hangs, the disk is full, or the entries do not reach it':
    '节点 {node} 不再应用新的日志条目：引擎或磁盘很慢或卡住、磁盘已满，或条目无法到达该节点',
  'replica that does not serve': '副本无法提供服务',
  'The server answers commands, but this replica has failed all reads or all writes for 10 seconds, or applies no entries. Its disk may hang, a thread of its engine may be stuck, or the machine may be overloaded. Read its log, and look at `vearchctl requests list`. If the replica leads and there are others, `vearchctl partitions transfer-leader` brings writes back. A restart of the server loses no acknowledged write.':
    '服务器能响应命令，但这个副本的所有读取或所有写入已持续失败 10 秒，或者它不再应用日志条目。可能是磁盘卡住、引擎的某个线程卡住，或机器过载。请查看它的日志和 `vearchctl requests list`。如果它是主副本且还有其他副本，`vearchctl partitions transfer-leader` 可以恢复写入。重启服务器不会丢失已确认的写入。',
  'node {node} has stopped following: it has stored the log up to entry {match} of {commit}':
    '节点 {node} 已停止跟随：日志只保存到第 {match} 条，共 {commit} 条',
  'node {node} is too far behind for the log, and gets a checkpoint from the leader':
    '节点 {node} 落后太多，无法通过日志追上，正在从主副本获取检查点',
  'replica that has stopped following': '副本已停止跟随',
  'The replica has stored no new entry for 10 seconds although its leader has some. It cannot take over, and reads from it may return old data. Its disk may be full or may hang, or the port for entries, ps.raft_replicate_port, may be blocked. A replica that gets a checkpoint follows again by itself.':
    '主副本有新的日志条目，但这个副本已有 10 秒没有保存任何新条目。它无法接任主副本，从它读到的可能是旧数据。可能是磁盘已满或卡住，或传输日志条目的端口 ps.raft_replicate_port 被阻断。正在获取检查点的副本会自行恢复跟随。',
  'connections from {from|node|nodes} {from} to port {port} of node {node} have failed for {time}: {error}':
    '从节点 {from} 到节点 {node} 端口 {port} 的连接已持续失败 {time}：{error}',
  'it runs, but its lease has expired: it does not reach etcd, or was too busy to renew the lease':
    '它在运行，但租约已过期：它连不上 etcd，或因繁忙而未能续约',
  'server that has just lost its lease': '刚失去租约的服务器',
  'Routers send a server without a lease only the requests that need it as the leader of other replicas. It registers again by itself as soon as it reaches etcd. After 30 seconds it counts as down, and its partitions are reported. Its log says why the lease was lost.':
    '对于没有租约的服务器，路由节点只发送那些需要它作为主副本来处理的请求。它一连上 etcd 就会自行重新注册。30 秒后它被视为宕机，其分区会被报告。它的日志说明了失去租约的原因。',
  'raft port that other servers do not reach': '其他服务器连不上的 raft 端口',
  'Servers send heartbeats to ps.raft_heartbeat_port of each other, and entries to ps.raft_replicate_port. This server answers commands, but the named servers cannot connect to one of these ports. If several fail to reach it, look for a firewall rule on its machine; if one fails to reach several, on that one. A leader that is cut off in this way steps down if the others can lead without it.':
    '服务器之间通过 ps.raft_heartbeat_port 发送心跳，通过 ps.raft_replicate_port 发送日志条目。这台服务器能响应命令，但列出的服务器连不上其中一个端口。如果多台服务器都连不上它，请检查它所在机器的防火墙规则；如果一台服务器连不上多台，请检查那一台。以这种方式被隔断的主副本会主动让位，前提是其他副本没有它也能选出主副本。',
  'node {node} has lost contact with it {count} times, first {first} ago and last {last} ago: its network flaps, or its process restarts or pauses':
    '节点 {node} 与它失去联系 {count} 次，最早在 {first} 前，最近在 {last} 前：它的网络不稳定，或进程反复重启、暂停',
  'partition {id} has held at least {count} elections, first {first} ago and last {last} ago: its leadership was transferred, or its leaders lost contact or paused':
    '分区 {id} 至少进行了 {count} 次选举，最早在 {first} 前，最近在 {last} 前：它的主副本被转移过，或者主副本曾失去联系、暂停',
  'its checkpoint on node {node} has failed {count} times, first {first} ago and last {last} ago, so its log grows and backups wait: {error}':
    '它在节点 {node} 上的检查点已失败 {count} 次，最早在 {first} 前，最近在 {last} 前，因此日志不断增长，备份在等待：{error}',
  'its replica on node {node} has failed {count} times, first {first} ago and last {last} ago, and was opened again: {error}':
    '它在节点 {node} 上的副本已出错并重新打开 {count} 次，最早在 {first} 前，最近在 {last} 前：{error}',
  'a thread of its engine has crashed or hung {count} times, first {first} ago and last {last} ago':
    '它的引擎线程已崩溃或卡住 {count} 次，最早在 {first} 前，最近在 {last} 前',
  'fault that keeps coming back': '反复出现的故障',
  'Each server remembers for 15 minutes when it lost contact with another one, when a partition held an election, when a replica or a checkpoint failed and when a thread of the engine ended. The cluster looks healthy in between; from the third time on they are reported. The log of the server has the cause of each. A restart clears what a server remembers.':
    '每台服务器会把以下事件记住 15 分钟：与其他服务器失去联系、分区进行选举、副本或检查点出错、引擎线程终止。集群在间隙中看起来是健康的；从第三次起会被报告。每次的原因都在服务器的日志里。重启会清除服务器记住的事件。',
  'it takes {share} of the calls to the {count} partitions of {space}: {requests} in the last minute':
    '在 {space} 的 {count} 个分区中，它承担了 {share} 的调用：最近一分钟 {requests} 次',
  'partition that takes most of the load': '承担大部分负载的分区',
  'Documents are spread by the hash of their id, and searches go to every partition. So one partition is this much busier than its neighbours only if clients read or write the same few ids, or name the partition. More partitions do not help then; more replicas spread the reads. `vearchctl top` shows the rate of each partition.':
    '文档按 id 的哈希分布，搜索会发往每个分区。因此只有当客户端反复读写少数几个 id，或指定了分区时，一个分区才会比其他分区忙这么多。这时增加分区没有帮助；增加副本可以分担读取。`vearchctl top` 显示每个分区的请求速率。',
  'servers have its data, but the metadata has no record of it[, nor of its db {db}][; replicas of {lacking|partition|partitions} {lacking} not found]':
    '服务器上有它的数据，但元数据中没有它的记录[，也没有其数据库 {db} 的记录][；未找到分区 {lacking} 的副本]',
  'it keeps the data of {count} {count|partition|partitions} that no record names, closed: {examples}[ and {more} more]; if the metadata went back in time, restore a newer backup of it':
    '它保留着 {count} 个没有任何记录的分区的数据，未打开：{examples}[，另有 {more} 个]；如果元数据回退到了较早的时间，请恢复较新的元数据备份',
}
