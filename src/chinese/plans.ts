/** Plans, the placement of replicas, and the check before a space is created. */
export const plansChinese = {
  'placement of partition {id} of {space}': '{space} 的分区 {id} 的放置情况',
  'every router serves it: routers read the metadata, send writes to the leader and reads to any replica that is ready':
    '每个 router 都为它服务：router 读取元数据，把写请求发给主副本，把读请求发给任一就绪的副本',
  'routers up: {routers}': '在线的 router：{routers}',
  'space {space} required {replicas} {replicas|replica|replicas} for each of {partitions} {partitions|partition|partitions} in pool {pool}; the master chose nodes {nodes} (preferred leader first)':
    '空间 {space} 要求资源池 {pool} 中的 {partitions} 个分区各有 {replicas} 个副本；master 选择了节点 {nodes}（首选的主副本在前）',
  'rule: servers of pool {pool} that are not private, those with the fewest replicas first, no two with the same {apart}':
    '规则：资源池 {pool} 中的非专用服务器，副本最少的优先，任意两台的 {apart} 不同',
  'rule: servers of pool {pool} at {ips} (reserved for the database), those with the fewest replicas first, no two with the same {apart}':
    '规则：资源池 {pool} 中为该数据库预留的服务器 {ips}，副本最少的优先，任意两台的 {apart} 不同',
  'node {node} ({address}) is eligible: pool {pool}, {load} {load|replica|replicas} now':
    '节点 {node}（{address}）符合条件：资源池 {pool}，现有 {load} 个副本',
  'node {node} would not be chosen today (pool {pool}, private {isPrivate}): the replica was moved there, or the settings of the node changed later':
    '现在不会选择节点 {node}（资源池 {pool}，专用 {isPrivate}）：副本是后来移过去的，或该节点的设置后来改变了',
  'node {node} is cordoned: it keeps its replicas and gets no new ones':
    '节点 {node} 已隔离：保留现有副本，不再接收新副本',
  'node {node} is down; the replica stays assigned to it until it is moved':
    '节点 {node} 已下线；在移走之前，副本仍分配给它',
  'node {leader} was elected leader in term {term}, not the preferred node':
    '节点 {leader} 在任期 {term} 当选为主副本，它不是首选节点',
  'node {leader} was elected leader in term {term}; it is the preferred node':
    '节点 {leader} 在任期 {term} 当选为主副本，它是首选节点',
  'a server that starts gets every partition whose replica list contains its node id; replicas follow the id, not the address':
    '服务器启动时得到副本列表中含有其节点编号的所有分区；副本跟随编号，而不是地址',
  'move the replica of partition {partition} from node {from} to node {to}':
    '把分区 {partition} 的副本从节点 {from} 移到节点 {to}',
  'add a replica of partition {partition} on node {node}': '在节点 {node} 上为分区 {partition} 增加副本',
  'remove the replica of partition {partition} from node {node}': '从节点 {node} 移除分区 {partition} 的副本',
  'transfer the leader of partition {partition} to node {to}': '把分区 {partition} 的主副本切换到节点 {to}',
  'delete the failure record of node {node}': '删除节点 {node} 的故障记录',
  'write {key}': '写入 {key}',
  'delete {key}': '删除 {key}',
  'cordon node {node}, so that it gets no new replicas': '隔离节点 {node}，使其不再获得新副本',
  'partition {partition}: no server can take the replica of node {node} (disk space, pool, rack or zone rules, or every server has one already)':
    '分区 {partition}：没有服务器可以接收节点 {node} 上的副本（磁盘空间不足，资源池、机架或可用区规则不允许，或每台服务器都已有副本）',
  'partition {partition} has no leader, so its replicas cannot be changed: vearchctl why partition {partition}':
    '分区 {partition} 没有主副本，无法变更其副本：vearchctl why partition {partition}',
  'partition {partition}: no other replica is up that could become leader':
    '分区 {partition}：没有其他在线的副本可以成为主副本',
  'partition {partition}: its replicas are being changed; repeat this afterwards, or after vearchctl tasks cancel move:{partition}':
    '分区 {partition}：其副本正在变更；请在结束后重试，或先运行 vearchctl tasks cancel move:{partition}',
  'partition {}: it is still being filled; repeat this afterwards': '分区 {0}：仍在填充数据；请在结束后重试',
  'someone else has changed the space since the plan was shown': '显示计划之后，其他人更改了该空间',
  'partitions {} do not have {} replicas': '分区 {0} 的副本数不是 {1}',
  'partition {partition}: {reason}': '分区 {partition}：{reason}',
  '{code} {subject}: {reason}': '{code} {subject}：{reason}',
  'partition {partition}: {at}, waiting for {waitsFor}': '分区 {partition}：{at}，正在等待 {waitsFor}',
  '{step}: requested before the deadline; it may have run already, or may still run':
    '{step}：已在截止时间前请求；可能已完成，也可能仍会执行',
  '{step}: not started before the deadline': '{step}：截止时间前未开始',
  '{step}: still running at the deadline; the masters continue it ({at}, waiting for {waitsFor})':
    '{step}：到截止时间仍在进行，master 会继续执行（{at}，正在等待 {waitsFor}）',
  'partition {partition} has replicas on nodes {has} instead of {replicas}':
    '分区 {partition} 的副本在节点 {has}，应在 {replicas}',
  'partition {partition} is led by node {has} instead of node {leader}':
    '分区 {partition} 的主副本在节点 {has}，应在节点 {leader}',
  'node {node} still has replicas, of {ids|partition|partitions} {ids}: run vearchctl node drain {node}':
    '节点 {node} 仍有分区 {ids} 的副本：请运行 vearchctl node drain {node}',
  '{code} still reports {subject}': '{code} 仍报告 {subject}',
  '{key} does not have the value that the plan wrote': '{key} 的值与计划写入的不同',
  '{key} changed from revision {was} to {now}{by}: {fields}': '{key} 已从修订版本 {was} 变为 {now}{by}：{fields}',
  '{key} was created at revision {now}{by}': '{key} 创建于修订版本 {now}{by}',
  '{key} was deleted (last revision {was}){by}': '{key} 已被删除（最后的修订版本为 {was}）{by}',
  'the cluster changed; a new plan would be: {steps}': '集群已变化；重新制定的计划为：{steps}',
  ok: '正常',
  '{fault}': '{fault}',
  'cannot tell without --conf whether limited_replica_num is set; if it is, {replicas} {replicas|replica is|replicas are} too few':
    '没有 --conf 无法判断是否设置了 limited_replica_num；如已设置，{replicas} 个副本太少',
  'db {db} does not exist': '数据库 {db} 不存在',
  'a space with this name already exists (id {id})': '同名空间已存在（编号 {id}）',
  'a space with this name is being created or deleted (id {id})': '同名空间正在创建或删除（编号 {id}）',
  'lock {name} is held': '锁 {name} 正被持有',
  'lock {name} is abandoned: its lease has expired; release it with vearchctl locks release':
    '锁 {name} 是遗留的：其租约已过期；请用 vearchctl locks release 释放',
  'no master responds': '没有 master 响应',
  'not checked: name the masters with --master': '未检查：请用 --master 指定 master',
  'etcd refuses writes: {alarm}': 'etcd 拒绝写入：{alarm}',
  'the sequence is at {last}, but {highest} is in use; a master of an earlier version would assign it again':
    '序列为 {last}，但 {highest} 已被使用；较早版本的主节点会再次分配它',
  '{partitions} {partitions|partition|partitions} with {replicas} {replicas|replica|replicas} each on nodes {nodes}':
    '{partitions} 个分区，各 {replicas} 个副本，位于节点 {nodes}',
  '{reason}': '{reason}',
  'its pool (resource_name) is {pool}, not {wanted}': '它的资源池（resource_name）是 {pool}，而不是 {wanted}',
  'it is private and not reserved for this db': '它是专用服务器，未预留给该数据库',
  'the db uses only servers at {ips}; this one is at {ip}': '该数据库只使用 {ips} 上的服务器，而它在 {ip}',
  'its files were deleted while it was running; see vearchctl why node {node}':
    '它的文件在运行时被删除；见 vearchctl why node {node}',
  'it is cordoned[: {reason}]': '它已隔离[：{reason}]',
  'its disk is {percent} % full, above resource_limit_rate; it would refuse documents':
    '其磁盘已用 {percent} %，超过 resource_limit_rate；会拒绝写入文档',
  'eligible, {replicas} {replicas|replica|replicas} now': '符合条件，现有 {replicas} 个副本',
}
