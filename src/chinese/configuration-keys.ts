/** Meaning and allowed values of the keys of the configuration file. */
export const keysChinese = {
  'the cluster’s name, which is also the prefix of its metadata keys; a node with another name cannot join':
    '集群名称，也是其元数据键的前缀；名称不同的节点无法加入',
  'resource pool of this partition server; it only gets spaces with the same resource_name':
    '此分区服务器所属的资源池；只有 resource_name 相同的空间才会放在其上',
  'data directories, over which partitions are distributed; the first one also holds the node id, the raft log and, on a master, the metadata':
    '数据目录，分区分布在其中；第一个目录还存放节点编号、raft 日志，以及 master 的元数据',
  'directory of the log files; if empty, the subdirectory logs of the first data directory':
    '日志文件的目录；为空时使用第一个数据目录下的 logs',
  'lowest severity that is logged; INFO logs changes of state, but not single requests':
    '写入日志的最低级别；INFO 记录状态变化，不记录单个请求',
  'number of rotated log files to keep, besides the current one': '保留的已轮转日志文件数，不含当前文件',
  'size in MiB at which the log file is rotated': '日志文件达到此大小时轮转，以 MiB 计',
  'secret with which nodes authenticate to each other, and the initial password of the user root; required unless skip_auth = true':
    '节点互相认证所用的密钥，也是用户 root 的初始密码；除非 skip_auth = true，否则必填',
  'another signkey that this node accepts from the others, with which the signkey can be changed while the cluster runs':
    '本节点也接受其他节点使用的另一个 signkey，用于在集群运行时更换 signkey',
  'true: masters and routers accept all requests without a password, so anyone who can connect has full access':
    'true：master 和 router 接受所有请求，无需密码，因此任何能够连接的人都有全部权限',
  'true: the metadata is in the external etcd that is set in [etcd], and masters do not start their own':
    'true：元数据存放在 [etcd] 指定的外部 etcd 中，master 不启动自己的 etcd',
  'true: nodes log in to the metadata, with user_name and password from [etcd]; without these, as root with the signkey. false: only if the metadata of the masters asks for it':
    'true：节点登录元数据服务，使用 [etcd] 中的 user_name 和 password；未设置时以 root 和 signkey 登录。false：仅当 master 的元数据要求时才登录',
  'true: when a partition server has been down for replica_auto_recover_time, masters rebuild its replicas on other servers':
    'true：分区服务器下线时间达到 replica_auto_recover_time 后，master 在其他服务器上重建其副本',
  'true: a read through a router includes all data that this router has returned or acknowledged before; replicas that lag behind are not used':
    'true：经 router 的读取包含该 router 此前返回或确认过的所有数据；不使用落后的副本',
  'true: the cluster can have only one database': 'true：集群只能有一个数据库',
  'true: a space must have at least 3 replicas': 'true：空间必须至少有 3 个副本',
  'maximum share of disk space and memory that may be in use; above it, partitions refuse new documents':
    '磁盘空间和内存的最大使用比例；超过后分区拒绝新文档',
  'the only storages that backups, restores and deletions of backups may use, each as https://HOST[:PORT][/BUCKET[/PREFIX]], the same with http, or an absolute directory; if empty, any storage':
    '备份、恢复和删除备份只能使用的存储位置，每项为 https://HOST[:PORT][/BUCKET[/PREFIX]]（也可以是 http）或绝对目录；为空时不限制',
  'host names or IP addresses of the external etcd': '外部 etcd 的主机名或 IP 地址',
  'client port of the external etcd, the same on every host': '外部 etcd 的客户端端口，各主机相同',
  'etcd user, for support_etcd_auth = true': 'etcd 用户名，用于 support_etcd_auth = true',
  'password of the etcd user': 'etcd 用户的密码',
  'name of this master and of its etcd member, unique in the file; if empty, m1, m2 and so on, in the order of the file':
    '此 master 及其 etcd 成员的名称，在文件中必须唯一；为空时按文件中的顺序为 m1、m2 等',
  'IP address or host name at which all nodes can reach this master': '所有节点都能访问的此 master 的 IP 地址或主机名',
  'port of the master’s HTTP API': 'master 的 HTTP API 端口',
  'port for the traffic between the etcd members of the masters': '各 master 的 etcd 成员之间通信的端口',
  'port on which this master serves the metadata to all nodes, from its etcd or its embedded store':
    '此 master 向所有节点提供元数据的端口，数据来自其 etcd 或内嵌存储',
  'what the etcd member of this master does at its first start: new creates a cluster with the other masters, or joins the one that they run; existing only joins':
    '此 master 的 etcd 成员首次启动时的行为：new 与其他 master 创建集群，或加入它们正在运行的集群；existing 只加入',
  'accepted but ignored: there is no profiling port': '可以设置但会被忽略：没有性能分析端口',
  'port for Prometheus (/metrics) and probes (/live, /ready)':
    '供 Prometheus（/metrics）和探针（/live、/ready）使用的端口',
  'port for Prometheus (/metrics) and probes (/live, /ready); a port that is taken is no error':
    '供 Prometheus（/metrics）和探针（/live、/ready）使用的端口；端口已被占用不算错误',
  'port of the router’s HTTP API, for clients': 'router 的 HTTP API 端口，供客户端使用',
  'accepted but ignored: routers have no RPC service': '可以设置但会被忽略：router 没有 RPC 服务',
  'maximum number of simultaneous calls from one process over the network to one partition server; masters make one for each partition that they create':
    '一个进程通过网络对一个分区服务器的最大并发调用数；master 每创建一个分区就发起一次调用',
  'time limit of a request that names no timeout, in milliseconds': '未指定 timeout 的请求的时限，以毫秒计',
  'true: the router serves a web page for operators and newcomers at /ui':
    'true：router 在 /ui 提供供运维人员和新用户使用的网页',
  'origins whose web pages may call the HTTP ports of all roles from a browser (CORS), such as http://localhost:3000; * allows every origin':
    '允许其网页从浏览器调用各角色 HTTP 端口的来源（CORS），如 http://localhost:3000；* 允许所有来源',
  'with skip_auth = true, further DNS names under which clients may reach the HTTP ports; *.example.com allows a domain, and * every name':
    'skip_auth = true 时，客户端还可以用来访问 HTTP 端口的 DNS 名称；*.example.com 允许整个域，* 允许所有名称',
  'port for calls from routers, masters, other partition servers and vearchctl':
    '供 router、master、其他分区服务器及 vearchctl 调用的端口',
  'seconds without a heartbeat after which the server counts as down (time to live of its lease in the metadata)':
    '多少秒没有心跳后视服务器为已下线（即其元数据租约的有效期）',
  'port for raft heartbeats and votes': 'raft 心跳与投票的端口',
  'port for raft log entries': 'raft 日志条目的端口',
  'milliseconds between two heartbeats of a partition leader; with a higher value, it takes longer to replace a failed leader':
    '分区主副本两次心跳之间的毫秒数；数值越大，替换失效主副本所需的时间越长',
  'number of raft log entries kept for replicas that lag behind; a replica that needs older entries gets a checkpoint instead':
    '为落后的副本保留的 raft 日志条目数；需要更早条目的副本改为接收检查点',
  'maximum number of simultaneous reads of the raft log for replicas that lag behind':
    '为落后的副本同时读取 raft 日志的最大数量',
  'maximum number of checkpoints that are sent to or fetched from other servers at the same time':
    '同时向其他服务器发送或从其获取检查点的最大数量',
  'minimum number of entries that are deleted from the raft log at a time': '每次从 raft 日志中删除的最少条目数',
  'maximum number of entries that a replica may lag behind its leader and still serve reads; a new replica becomes a member once it lags by less':
    '副本落后主副本的条目数不超过此值时仍可提供读取；新副本的落后小于此值时才成为成员',
  'seconds that a server must be down before its replicas are rebuilt on other servers, if auto_recover_ps = true':
    'auto_recover_ps = true 时，服务器下线多少秒后在其他服务器上重建其副本',
  'what the replicas of a partition must not share: 0 a server, 1 a host, 2 a rack, 3 a zone; VEARCH_HOST_IP, VEARCH_HOST_RACK and VEARCH_HOST_ZONE set the last three':
    '同一分区的副本不得共用什么：0 服务器、1 主机、2 机架、3 可用区；后三者由 VEARCH_HOST_IP、VEARCH_HOST_RACK 和 VEARCH_HOST_ZONE 设置',
  'true: the server only gets spaces of databases that list its address':
    'true：此服务器只接收列出其地址的数据库的空间',
  'seconds after which a changed partition writes a checkpoint; if its log has grown a lot, it writes one earlier':
    '有更改的分区多少秒后写入检查点；日志增长较多时会提前写入',
  'accepted but ignored: checkpoints depend on time and on the size of the log':
    '可以设置但会被忽略：检查点取决于时间与日志大小',
  'days after which data in quarantine is deleted, except the newest copy of each partition; 0 keeps all of it':
    '隔离的数据多少天后删除，但每个分区保留最新的一份；0 表示全部保留',
  'maximum number of simultaneous reads, and of simultaneous writes; slow searches may use a quarter of it':
    '最大并发读取数，也是最大并发写入数；慢搜索最多占其四分之一',
  'accepted but ignored, because callers set the timeout; in seconds, unlike rpc_timeout in [router], which is in milliseconds':
    '可以设置但会被忽略，因为超时时间由调用方决定；以秒计，而 [router] 中的 rpc_timeout 以毫秒计',
  'collector that gets traces by OTLP over HTTP: host, host:port or a whole address; if empty, nothing is traced. The port is 4318 if absent, and in place of those of Jaeger’s former agent (5775, 6831, 6832)':
    '通过 HTTP 接收 OTLP 追踪数据的收集器：主机、主机:端口或完整地址；为空则不追踪。省略端口时使用 4318；Jaeger 旧 agent 的端口（5775、6831、6832）也视为 4318',
  'which requests are traced: const all or none, probabilistic a share, ratelimiting a number per second; remote is used as probabilistic. A request that belongs to a trace already goes on with it':
    '追踪哪些请求：const 全部或不追踪，probabilistic 按比例，ratelimiting 每秒若干个；remote 按 probabilistic 处理。已属于某个追踪的请求会继续该追踪',
  'for sample_type: 0 or 1, a share from 0 to 1, or the traces per second':
    '用于 sample_type：0 或 1、0 到 1 的比例，或每秒的追踪数',
  'PEM file with the certificate of this node': '含此节点证书的 PEM 文件',
  'PEM file with the private key of that certificate': '含该证书私钥的 PEM 文件',
  'PEM file with the CA certificate that signed the certificates of all nodes':
    '含签发所有节点证书的 CA 证书的 PEM 文件',
  'true: the node that opens a connection must present its certificate, too': 'true：发起连接的节点也必须出示证书',
  'true: a certificate must contain the address of the node it belongs to; false: any certificate signed by ca_file is accepted':
    'true：证书必须包含其所属节点的地址；false：接受由 ca_file 签发的任何证书',
  'true: masters and routers serve HTTPS instead of HTTP; the same in the files of all nodes':
    'true：master 和 router 提供 HTTPS 而非 HTTP；所有节点的文件须一致',
  'with http = true, true: every client of masters and routers must present a certificate signed by ca_file':
    '与 http = true 一起使用；true：master 和 router 的每个客户端都必须出示由 ca_file 签发的证书',

  'a name without control characters or slashes inside': '不含控制字符和斜杠的名称',
  'a string': '字符串',
  'a list of at least one string, without empty ones': '至少包含一个字符串且不含空字符串的列表',
  'one of const, probabilistic, ratelimiting, remote': 'const、probabilistic、ratelimiting、remote 之一',
  'one of TRACE, DEBUG, INFO, WARN, ERROR, PANIC, FATAL': 'TRACE、DEBUG、INFO、WARN、ERROR、PANIC、FATAL 之一',
  'an integer of at least 0': '不小于 0 的整数',
  'an integer of at least 1 (0 or less selects the default)': '不小于 1 的整数（0 或更小表示默认值）',
  'true or false': 'true 或 false',
  'a number above 0 and up to 1': '大于 0 且不超过 1 的数',
  'a list of strings': '字符串列表',
  'a list of host names, without http://': '主机名列表，不带 http://',
  'a list of addresses such as https://HOST:PORT/BUCKET, and absolute directories':
    '地址（如 https://HOST:PORT/BUCKET）和绝对目录的列表',
  'a port from 1 to 65535': '1 到 65535 的端口',
  'an IP address or a host name, without http://': 'IP 地址或主机名，不带 http://',
  'one of new, existing': 'new、existing 之一',
  'a port from 1 to 65535, or 0 for none': '1 到 65535 的端口，0 表示没有',
  'an integer from 10 to 60000 (0 or less selects the default)': '10 到 60000 的整数（0 或更小表示默认值）',
  'one of 0, 1, 2, 3': '0、1、2、3 之一',
  'an integer from 1 to 65535 (0 or less selects the default)': '1 到 65535 的整数（0 或更小表示默认值）',
  'a number': '数',
  'the path of a PEM file': 'PEM 文件的路径',

  'ignored, as in Vearch, which replaces it with the path of the file':
    '被忽略，与 Vearch 相同（Vearch 用配置文件的路径替换它）',
  'ignored, as in Vearch; use etcd_client_port and etcd_peer_port':
    '被忽略，与 Vearch 相同；请使用 etcd_client_port 和 etcd_peer_port',
  'ignored; Vearch adds it when it writes the file anew': '被忽略；Vearch 重写配置文件时会加上它',
  'ignored, as in Vearch, although its sample file has it; heartbeat_interval counts':
    '被忽略，与 Vearch 相同，尽管其示例文件中有它；起作用的是 heartbeat_interval',
  'ignored, as in Vearch, although the sample file of Vearch has it':
    '被忽略，与 Vearch 相同，尽管 Vearch 的示例文件中有它',
  'ignored, as in Vearch': '被忽略，与 Vearch 相同',
  'ignored; only the first releases of Vearch used it': '被忽略；只有 Vearch 最早的版本使用它',
  'ignored; no release of Vearch has used it': '被忽略；没有任何 Vearch 版本使用它',
}
