/** What `explain` says of columns, states and keys. */
export const explanationsChinese = {
  'how many committed log entries a replica is missing; for a server or a partition, the highest lag of its replicas':
    '副本缺少的已提交日志条数；对服务器或分区而言，取其副本中的最大值',
  'number of the election that the leader won; it only grows, and the highest term is the current one':
    '主副本当选的选举任期；只增不减，最大的任期为当前任期',
  'the last log entry that a majority has on disk; writes up to here are acknowledged':
    '多数副本已写入磁盘的最后一条日志；到此为止的写入均已确认',
  'the last log entry that the engine of a replica has applied': '副本的引擎已应用的最后一条日志',
  'the last log entry that a replica has, as known to the leader': '主副本所知的某副本已有的最后一条日志',
  'the elected server that takes the writes of the partition and the reads that must be current':
    '当选的服务器，负责该分区的写入和要求最新数据的读取',
  'node id of the leader (not its name), as recorded by a master': '主副本的节点编号（不是名称），由 master 记录',
  'node ids of the servers that hold the partition': '持有该分区的服务器的节点编号',
  'replicas that the leader cannot reach': '主副本无法连接的副本',
  'range of document id hashes that the partition holds, first and last': '该分区所含文档编号哈希的范围，首尾',
  'first slot of the partition; its last slot is just before the first slot of the next partition':
    '该分区的第一个槽位；最后一个槽位紧邻下一分区的第一个槽位之前',
  'number of documents, counted by the leaders; a dash if no leader responded':
    '文档数，由主副本统计；没有主副本响应时显示横线',
  'READY: searches use the index. BUILDING, UNINDEXED: searches compare every vector for now. FAILED: see the log of the server':
    'READY：搜索使用索引。BUILDING、UNINDEXED：搜索暂时逐一比较每个向量。FAILED：请查看服务器日志',
  'a leader responds, a majority of the replicas is up, and there is free space':
    '主副本有响应，多数副本在线，且有剩余空间',
  'at least one replica is up and responds': '至少一个副本在线并有响应',
  'metadata revision at which the record was last changed; a change is refused if the record has changed since':
    '该记录最后一次修改时的元数据修订版本；如果记录此后已被修改，则拒绝更改',
  'requests per second in the last minute': '最近一分钟内每秒的请求数',
  'half of the requests of the last minute took no longer than this many milliseconds':
    '最近一分钟内一半的请求不超过此毫秒数',
  '99 % of the requests of the last minute took no longer than this many milliseconds':
    '最近一分钟内 99 % 的请求不超过此毫秒数',
  'how the time of a request was spent, in milliseconds; see vearchctl requests slow --help':
    '请求的时间花在何处，单位为毫秒；见 vearchctl requests slow --help',
  'id of the request at a router that this call of a server belongs to': '服务器上的此次调用所属请求在 router 上的编号',
  'the record is deleted when its lease expires; a lease expires when its owner stops renewing it':
    '租约过期时记录被删除；持有者停止续约时租约过期',
  'seconds until the lease of the server expires; at 0 the server counts as down':
    '服务器租约的剩余秒数；为 0 时视为已下线',
  'partitions of a server, from the record of the server': '服务器的分区，取自服务器的记录',
  'resource pool of a server or a space; replicas are placed within their pool':
    '服务器或空间所属的资源池；副本只放置在所属的池内',
  'the server gets no new replicas; existing ones stay': '该服务器不再接收新副本；现有副本保留',
  'result of comparing the sources: ok, or what differs': '各来源的比较结果：ok，或不一致之处',
  'number of ids that a sequence can still assign': '序列还能分配的编号数',
  'highest id in use; a sequence behind it would assign an id twice': '已使用的最大编号；落后于它的序列会重复分配编号',
  'the lease is valid and the server responds': '租约有效，服务器有响应',
  'the lease is valid; the server was not asked': '租约有效；未向服务器查询',
  'the lease is valid, but the server does not respond': '租约有效，但服务器无响应',
  'another server answers at the address: another node, or one of another cluster':
    '该地址由其他服务器应答：另一个节点，或另一集群的节点',
  'the lease expired, but the process accepts connections: it is frozen or very busy':
    '租约已过期，但进程仍接受连接：它已冻结或非常繁忙',
  'the lease expired while the server held partitions, or nothing listens at the address; start it again, rebuild its replicas with node replace, or remove it with node forget':
    '服务器持有分区时租约过期，或其地址没有进程监听；请重新启动它，用 node replace 重建其副本，或用 node forget 移除',
  'partitions list this node id, but no server is registered with it': '有分区列出该节点编号，但没有服务器以此编号注册',
  'the partition works, but a replica is down, not responding or far behind':
    '分区可用，但有副本已下线、无响应或落后很多',
  'the partition has no leader and cannot be written; its replicas may still exist':
    '分区没有主副本，不可写；其副本可能仍存在',
  'every server with a replica is down; the data may still be on their disks':
    '有副本的服务器都已下线；数据可能仍在其磁盘上',
  'a record or data of a partition that belongs to no space': '不属于任何空间的分区的记录或数据',
  'metadata and servers disagree about the leader or the replicas of the partition':
    '元数据与服务器对该分区的主副本或副本列表不一致',
  'a new replica that receives the log but cannot vote yet': '接收日志但尚无投票权的新副本',
  'data that no record mentions, moved out of the way until an operator deletes it':
    '没有记录提到的数据，已移到一旁，待运维人员删除',
  'must be {expects}': '必须是{expects}',
  required: '必填',
  'default: empty': '默认为空',
  'default: {value}': '默认值：{value}',
  'used by {roles}': '使用者：{roles}',
  'no effect': '不起作用',
}
