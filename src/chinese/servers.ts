/** Errors and hints of servers and of etcd. */
export const serversChinese = {
  'the masters of Vearch ignore a cordon: they go on placing new replicas on this server':
    'Vearch 的 master 会忽略封锁标记：它们仍会在此服务器上放置新副本',
  '{} is an old copy of the data of node {}: it lacks what the node acknowledged since':
    '{0} 是节点 {1} 数据的旧副本：缺少该节点此后确认的内容',
  'put the current directory back; if that is lost, start the server with an empty one and run vearchctl node replace {} --to NEW. After that, a server on other ports can start with the copy, for partitions that are nowhere else. Only if all servers go back to copies of one moment, and lose all later writes: vearchctl meta delete {}':
    '请放回当前的目录；如果它已丢失，请用空目录启动服务器，并运行 vearchctl node replace {0} --to NEW。之后，可以在其他端口上用该副本启动服务器，以取回别处没有的分区。仅当所有服务器都回到同一时刻的副本并放弃之后的全部写入时：vearchctl meta delete {1}',
  'node {} has no data in {}, where node {} had its replicas: if the disk is not mounted or the directory was moved, stop this server, put the directory back and start again; if the data is lost, run vearchctl node replace {} --to {}':
    '节点 {0} 在 {1} 中没有数据，而节点 {2} 的副本曾在那里：如果磁盘未挂载或目录被移走，请停止此服务器，放回该目录后再启动；如果数据已丢失，请运行 vearchctl node replace {3} --to {4}',
  '{}:{}: node {} of cluster {} answers instead': '{0}:{1}：应答的却是集群 {3} 的节点 {2}',
  'a server that has moved is found again when it has started; see which ones are up: vearchctl node list':
    '更换了地址的服务器启动后会被重新找到；查看哪些服务器在运行：vearchctl node list',
  'it runs already, as process {}; if that does not respond, end it and start again':
    '它已在运行，进程为 {0}；如果它没有响应，请结束该进程后再启动',
  'the data in {} belongs to {}, who could not open files that root writes':
    '{0} 中的数据属于 {1}，该用户无法打开 root 写入的文件',
  'start the service, or run this command as its user: sudo -u {} vearchctl node {} …':
    '请启动该服务，或以其用户身份运行此命令：sudo -u {0} vearchctl node {1} …',
  'give all files of the node to one user: chown -R {} DIRECTORY': '请将节点的所有文件归于同一用户：chown -R {0} 目录',
  'node {} is not running, and holds nothing; it was at {}': '节点 {0} 没有运行，也没有副本；它曾位于 {1}',
  'start it again there, then run vearchctl node uncordon {}':
    '请在该处重新启动它，然后运行 vearchctl node uncordon {0}',
  '{} is in use by process {}': '{0} 正被进程 {1} 使用',
  'Stop that process, or use another data directory for this one.': '请停止该进程，或为此进程使用其他数据目录。',
  'Set the same global.signkey on all nodes of the cluster.': '请在集群的所有节点上设置相同的 global.signkey。',
  'Stop the process that uses the port, or choose another port in the configuration or by a flag.':
    '请停止占用该端口的进程，或在配置中或用参数选择其他端口。',
  "to find the process that uses it: ss -ltnp 'sport = :{}'": "查找占用它的进程：ss -ltnp 'sport = :{0}'",
  'this master was removed from the cluster': '该 master 已从集群中移除',
  'to join again, start it with an empty data directory while the other masters run':
    '请在其他 master 运行时，用空的数据目录启动它以重新加入',
  'etcd is full: run vearchctl master etcd compact --reclaim, which also clears the alarm NOSPACE':
    'etcd 已满：请运行 vearchctl master etcd compact --reclaim，它也会清除 NOSPACE 告警',
  'name the configuration file of the cluster with --conf (it needs its signkey, also with skip_auth), or the user root and a file with the signkey with --etcd-user and --etcd-password-file; for users that were created in etcd, set support_etcd_auth = true, and user_name and password in [etcd]':
    '请用 --conf 指定集群的配置文件（即使设置了 skip_auth，也需要其中的 signkey），或用 --etcd-user 和 --etcd-password-file 指定用户 root 和含有 signkey 的文件；若用户是在 etcd 中创建的，请设置 support_etcd_auth = true，并在 [etcd] 中设置 user_name 和 password',
  'etcd gets user_name and password of [etcd], or else the signkey, and never --user: name the configuration file of the master with --conf; after a change of the signkey, keep the former one as second_signkey':
    'etcd 收到的是 [etcd] 中的 user_name 和 password，未设置时是 signkey，而不是 --user：请用 --conf 指定 master 的配置文件；更换 signkey 后，请把原来的保留为 second_signkey',
  'remove the etcd user from the configuration, or enable authentication in etcd':
    '请从配置中去掉 etcd 用户，或在 etcd 中启用认证',
  'this needs an etcd user with the role root: --etcd-user and --etcd-password-file':
    '此操作需要具有 root 角色的 etcd 用户：--etcd-user 和 --etcd-password-file',
  'grant the etcd user a role that can read and write all keys of the cluster':
    '请授予该 etcd 用户一个可以读写集群所有键的角色',
  'VEARCH_ETCD_BIN is set to {}, which does not exist': 'VEARCH_ETCD_BIN 指定的 {0} 不存在',
  'no etcd program found on PATH': '在 PATH 中没有找到 etcd 程序',
  'no [[masters]] entry has the name {}': '没有名为 {0} 的 [[masters]] 条目',
  'no response from the etcd of other masters: {}': '其他 master 的 etcd 无响应：{0}',
  'etcd is not ready yet: {}': 'etcd 尚未就绪：{0}',
  '{} is already in use on {}': '{0} 在 {1} 上已被占用',
  'a cluster with several masters needs etcd, which is not installed': '有多个 master 的集群需要 etcd，但它没有安装',
  'the metadata in the data directory belongs to etcd, which is not installed':
    '数据目录中的元数据属于 etcd，但它没有安装',
  'tls.{}: file {} does not exist': 'tls.{0}：文件 {1} 不存在',
  'none of the masters ({}) has an address of this machine': '各 master（{0}）的地址都不是本机地址',
  'correct the address in [[masters]], or select the entry of this machine with --master NAME':
    '请更正 [[masters]] 中的地址，或用 --master NAME 选择本机的条目',
  'partition {} has other replicas on nodes {}, so it can only be restored from one of them':
    '分区 {0} 在节点 {1} 上有其他副本，因此只能从其中之一恢复',
  'for a new id, omit --node-id or use --node-id {}': '要取得新编号，请去掉 --node-id，或使用 --node-id {0}',
  'for a new id, omit --node-id': '要取得新编号，请去掉 --node-id',
  'a new server cannot have the id {}: {}': '新服务器不能使用编号 {0}：{1}',
  '{} does not contain a valid node id': '{0} 中没有有效的节点编号',
  '{} belongs to cluster {}, but the configuration is for cluster {}': '{0} 属于集群 {1}，但配置的集群是 {2}',
  'this copy cannot be used. If vearchctl partitions quarantine lists one on another node, choose it with --node. Otherwise load the documents again, from a backup or their source. If the partition does not serve, first run: vearchctl partitions restore {} --empty --force=last-copy':
    '此副本无法使用。如果 vearchctl partitions quarantine 列出了其他节点上的副本，请用 --node 选择它。否则请从备份或数据源重新加载文档。如果该分区不能提供服务，请先运行：vearchctl partitions restore {0} --empty --force=last-copy',
  'tls.metadata is set, but the etcd of this master does not use TLS yet':
    '已设置 tls.metadata，但此 master 的 etcd 尚未使用 TLS',
  'remove tls.metadata, start the master, run vearchctl master etcd secure, and set it again':
    '请先删除 tls.metadata，启动 master，运行 vearchctl master etcd secure，然后重新设置它',
  'the other masters know this one as a member of etcd, but its data is gone':
    '其他 master 仍把此 master 视为 etcd 成员，但它的数据已丢失',
  'give it the name {} and its data directory back. If that is lost, run vearchctl master members remove {} and start it again; if the other masters are no majority, see vearchctl master etcd recover --help':
    '请恢复它的名称 {0} 和数据目录。如果目录已丢失，请运行 vearchctl master members remove {1} 后再次启动；如果其他 master 不足多数，请参见 vearchctl master etcd recover --help',
  'the metadata of this master belongs to cluster {}, but the configuration is for cluster {}':
    '此 master 的元数据属于集群 {0}，但配置是针对集群 {1} 的',
  'Correct global.name, or set global.data to another directory.':
    '请更正 global.name，或把 global.data 设为其他目录。',
  'Without this log, its earlier votes are unknown, so it must not run as node {}. Move the original raft directory back. If it is lost, copy the data directory and keep it. Then move server_meta.txt and what is left of raft/ away, and start again: the server takes a new id and puts its replicas into quarantine. vearchctl partitions restore ID --force=down brings back those without a majority elsewhere, and vearchctl node replace {} --to NEW the others':
    '没有此日志就无法得知它先前的投票，因此不能作为节点 {0} 运行。请把原来的 raft 目录移回原处。如果它已丢失，请先复制并保留数据目录，再把 server_meta.txt 和 raft/ 的残余内容移走，然后重新启动：服务器会取得新编号，并把它的副本移入隔离区。在别处没有多数副本的分区用 vearchctl partitions restore ID --force=down 取回，其余的用 vearchctl node replace {1} --to NEW',
  '{} contains no partitions. Keep it anyway, and start with another, empty directory (--data-dir).':
    '{0} 中没有分区。仍请保留它，并用另一个空目录启动（--data-dir）。',
  'Do not delete, empty or reuse {}, which contains {}. Keep it as it is, and make a backup copy.':
    '不要删除、清空或另作他用：{0}（其中有{1}）。请保持原样，并备份一份副本。',
  'Most replicas of {} are on other servers. Rebuild the missing ones there: vearchctl node replace {}':
    '{0}的多数副本在其他服务器上。在那里重建缺失的副本：vearchctl node replace {1}',
  'The other replica of {} can still be read, but accepts no writes without this one.':
    '{0}的另一个副本可读，但没有本副本则不可写。',
  'This is the only copy of {}.': '这是{0}的唯一副本。',
  'The metadata lists no replica of {} on this server. To see where replicas are: vearchctl partitions list':
    '元数据中{0}在本服务器上没有副本。查看其副本所在：vearchctl partitions list',
  'To write again, start a server with another, empty directory (--data-dir) and load the documents into a new space.':
    '要恢复写入，请用另一个空目录（--data-dir）启动服务器，并把文档载入新的空间。',
  'You can also start the server from an earlier disk snapshot of all its directories; later writes are not in it.':
    '也可以用此服务器全部数据的较早磁盘快照代替它启动；其后写入的内容不在其中。',
  'You can also start the server from an earlier disk snapshot of all its directories, but only after node replace has moved {}; later writes are not in it.':
    '也可以用此服务器全部数据的较早磁盘快照代替它启动，但必须在 node replace 移走{0}之后；其后写入的内容不在其中。',
  'partition {}': '分区 {0} ',
  'partitions {} and {} more': '分区 {0} 及另外 {1} 个',
  'partitions {}': '分区 {0} ',
  'another server is already registered as node {}: {}': '已有其他服务器注册为节点 {0}：{1}',
  'Two servers use the same data directory, or copies of it. Stop one of them.':
    '两台服务器使用同一数据目录或其副本。请停止其中一台。',
  '{} {}:{} is in use': '{0} {1}:{2} 已被占用',
  '{} is not in quarantine': '{0} 不在隔离区中',
  'If this server has just crashed and has a new address, start it again when its lease has ended. Else stop the other server with id {}, or keep this data directory as it is and start with another, empty one.':
    '如果此服务器刚刚崩溃且地址已改变，请在其租约到期后再次启动。否则请停止编号为 {0} 的另一台服务器，或保留此数据目录不变，并用另一个空目录启动。',
  'This node is configured for cluster {}. Set the same global.name here and on the masters.':
    '此节点配置的集群是 {0}。请在此处和各 master 上设置相同的 global.name。',
  'no router was started at {}': '没有在 {0} 启动过 router',
  'the router at {} is registered': '{0} 的 router 已注册',
  'stop it, or wait until its lease has ended': '请停止它，或等待其租约到期',
  'partition {} has too few intact replicas to elect a leader': '分区 {0} 完好的副本太少，无法选出主副本',
  'the log of partition {} has lost nothing': '分区 {0} 的日志没有丢失任何内容',
  '{} took more than {} ms': '{0} 超过了 {1} 毫秒',
  'there is no embedded metadata in {}': '{0} 中没有内嵌元数据',
  'run this on the machine of the master, with the configuration file of the master':
    '请在 master 所在的机器上运行，并使用该 master 的配置文件',
  'the copy of key {} differs, so the metadata was not moved': '键 {0} 的副本不一致，因此元数据没有迁移',
  'the copy has the additional key {}, so the metadata was not moved': '副本中多出键 {0}，因此元数据没有迁移',
  'the etcd of the other masters does not accept this one: {}': '其他 master 的 etcd 不接受本节点：{0}',
  'first start or remove the member that does not respond: vearchctl master etcd status':
    '请先启动或移除无响应的成员：vearchctl master etcd status',
  'if a master has embedded metadata, first run there: vearchctl master etcd migrate':
    '如果某个 master 使用内嵌元数据，请先在其上运行：vearchctl master etcd migrate',
  'data directory {} does not exist on this machine': '本机没有数据目录 {0}',
  'node {} takes no new replicas, because {} was deleted while it was running':
    '节点 {0} 不接收新副本，因为 {1} 在其运行时被删除',
  'files of node {} were deleted while it was running, so it takes no replicas':
    '节点 {0} 的文件在其运行时被删除，因此它不接收副本',
  'node {} would not return under its id, because its files were deleted while it was running':
    '节点 {0} 不会以原编号恢复，因为它的文件在运行时被删除',
  'node {} is stopped and has no replicas, so there is nothing to move': '节点 {0} 已停止且没有副本，无需移动任何内容',
  '{} cannot be opened by {}: it belongs to {}': '{1} 无法打开 {0}：它属于 {2}',
  '{} is on a read-only file system': '{0} 位于只读文件系统上',
  'mount it for writing, or change global.data': '请以可写方式挂载，或修改 global.data',
  'check its mode and its attributes: {}': '请检查其权限和属性：{0}',
}
