/** The longer description of each command, by its id. */
export const descriptions: Readonly<Record<string, string>> = {
  'alias:list': '只读取元数据，因此也可与 --snapshot 和 --at 一起使用。',
  'alias:show': '只读取元数据，因此也可与 --snapshot 和 --at 一起使用。',
  'audit:list':
    '读取本机日志，每次更改在执行之前都先记入其中。OUTCOME unknown：不确定更改是否已执行。其他机器所做的更改见 vearchctl meta history。',
  'audit:show': '密码从不显示。',
  'backup:create': `备份期间可以继续写入。备份包含每个分区的一个状态，其中有备份开始之前已确认的全部写入；具体是哪个状态见 backup show。只存储自上次备份以来更改的部分。

目录必须由所有 master 和分区服务器以相同路径共享。中断本命令后备份会继续：进度见 meta show backup-tasks。`,
  'backup:list': '从本机读取存储，不需要集群。未完成的备份不会列出。',
  'backup:restore': `新建一个空间，如果没有所属的数据库也会新建。从不覆盖已有的空间：请用 --as 选择其他名称。所有副本都有文档之后，空间才可使用；如果恢复失败，不会留下任何内容。

恢复其他集群的备份时，请用 --of-cluster 指定该集群。`,
  'backup:show': 'INDEX 是备份包含的该分区日志的最后一条。TIME 之前已确认的写入都在其中。',
  'backup:verify':
    '读取备份的每个文件并比较校验和。文件缺失或已更改时退出码为 11，并指出该文件。使用 --full 的备份会修复集群中仍有的文件。',
  completion: `bash：在 ~/.bashrc 中加入 source <(vearchctl completion bash)

zsh：在 ~/.zshrc 中加入 source <(vearchctl completion zsh)

fish：执行 vearchctl completion fish > ~/.config/fish/completions/vearchctl.fish

pwsh：在 $PROFILE 中加入 vearchctl completion pwsh | Out-String | Invoke-Expression`,
  'config:diff':
    '比较实际生效的值，包括默认值；注释和次序不影响结果。数字表示运行中的服务器编号，会向它查询设置。需要 vearchctl 服务器；原版 Vearch 服务器不支持。密钥会比较但不显示。有差异时退出码为 12。',
  'config:lint': '退出码 0：没有问题，或仅有提示；10：有警告；11：有错误，节点无法用此文件启动。',
  'config:set': '注释会保留。无效的值会被拒绝，文件不会更改。节点只在启动时读取配置文件，因此修改后请重启节点。',
  'config:show': '不指定 --conf 时显示 "node start all" 使用的内置默认值。-o wide 显示选择该默认值的原因。',
  'config:template': '有默认值的键已注释掉。请填写其余的键。',
  'context:create': '不会连接集群。要检查连接，请运行 vearchctl context test。',
  'db:list': '只读取元数据，因此也可与 --snapshot 和 --at 一起使用。',
  'db:show': '只读取元数据，因此也可与 --snapshot 和 --at 一起使用。',
  'debug:bundle': `包含元数据以及 master、服务器和 etcd 的状态，不含密码、配置文件和文档。无响应的服务器最多耗时 --node-timeout。还包含服务器最近一小时的日志，或 --since 指定的时长；用 vearchctl node logs --snapshot FILE 查看。--redact=strict 用代号替换地址和用户自定义的名称；同一名称的代号始终相同。

只读命令可以用 --snapshot FILE 读取该文件，代替集群。`,
  'debug:bundle:analyze': '等同于 vearchctl doctor --snapshot FILE。',
  'debug:capture:show':
    '要查看某次采样，请用 --snapshot 指定文件，用 --at 指定时间，例如用于 vearchctl doctor 或 vearchctl node stats。',
  'debug:capture:start': `后台进程记录各次采样之间的变化、vearchctl events 的事件以及 vearchctl node stats 的数字。手动停止、到达时长，或文件将超过大小限制时停止，然后写入诊断包。失败或超过 --timeout 的采样会记为失败，采集继续进行。不含密码、配置文件和文档。

只读命令可以读取该诊断包：--snapshot FILE 显示采集结束时的集群，--at TIME 显示该时刻之前最后一次采样。vearchctl events --snapshot FILE 列出其中的事件。`,
  'debug:capture:status':
    'STATE cut off：进程在写入诊断包之前被终止。要立即写入诊断包，请运行 vearchctl debug capture stop。',
  'debug:capture:stop': '如果采集进程已被终止，则现在用已记录的采样写入诊断包。',
  doctor: `执行全部检查，或指定的检查。缺少数据的检查会列为已跳过，绝不视为通过。

退出码 0：没有问题，或仅有提示；10：有警告；11：有严重问题；8：没有发现问题，但集群没有回答部分检查所需的内容；4：无法执行任何检查。`,
  'documents:delete': '显示有多少文档符合条件，并在删除之前询问。删除后无法恢复。',
  'documents:export':
    '文件名决定格式：.csv、.tsv、.json、.jsonl 或 .parquet，也可以加 .gz。导入该文件得到相同的文档。中断的导出可用 --resume 继续。',
  'documents:get': '一个都不存在时退出码为 3，有些不存在时为 8。',
  'documents:search': `_SCORE：度量为 L2 时是距离的平方，索引为 BINARYIVF 时是不同的位数，越小越近；度量为 InnerProduct 时是点积，越大越近。使用 --text 时越大越好。

--explain 不显示找到的文档，而是显示每个分区如何搜索：应答的服务器、是使用索引还是比较了每个文档、命中结果是从多少个候选中选出的，以及在引擎中和总共所用的时间（毫秒）。`,
  'documents:upsert': '对已有的文档，只更改给出的字段。包含许多文档的文件请用 vearchctl documents import 导入。',
  'documents:import': `读取 CSV、TSV、JSON、JSON Lines、Parquet、.npy、.fvecs 和 .ivecs，也可以是 gzip 压缩的；- 表示标准输入。列写入同名的字段，列 id 或 _id 作为文档编号。--create 为文件提出空间的方案，确认后创建。

--limit 100 只导入前 100 行，用于试验。

编号相同的行以最后一行为准，之前的行计入 REPLACED。

无法写入的行不影响其他行：会报告，并保存在 FILE.rejected.jsonl 中。有这样的行时退出码为 8。中断的导入可用 --resume 继续。`,
  'doctor:list': 'REPAIR yes：vearchctl repair 可以修复该检查发现的问题。',
  'doctor:mute': '对检查此集群的所有人有效，最长 30 天。doctor 仍会报告屏蔽了多少问题。',
  events: `事件来自元数据、vearchctl 服务器的日志（raft 角色变化，以 info 级别记录）以及在本机执行的计划。每个事件一行；使用 --json 或输出不是终端时，每个事件一个 JSON 对象。运行到被中断或达到 --timeout 为止。

连接中断后不会遗漏事件。如果 etcd 已压缩这段历史，会以 history 类事件说明。命令启动之前的事件没有时间，因为 etcd 不保存时间。对于 vearchctl debug capture 的诊断包，则列出其中的事件。`,
  explain: '不指定词则列出所有已知的词。不会连接集群。',
  health: `输出 OK、DEGRADED、CRITICAL 或 UNKNOWN，以及可写和可读的分区数。退出码 0、10、11 或 4。UNKNOWN：判断所需的服务器无响应。

同时查询所有服务器，每台最多 --node-timeout，因此已下线的服务器不会进一步拖慢结果。`,
  'ids:bump': '序列只能调高，且不能低于已使用的编号。',
  'ids:check':
    '如有序列落后或其值不是数字，退出码为 11。在 Vearch 或较早版本中，此时下一个创建的对象会与旧对象冲突，服务器可能删除旧对象的数据。要修复，请运行 vearchctl ids bump。',
  'ids:next':
    '除非使用 --allocate，否则不作更改。STATUS behind：下一个编号已被使用。此版本会跳过这些编号；Vearch 和较早版本会再次分配它们。',
  'locks:list': 'STATE abandoned：该锁没有租约，或租约已过期。在运行 vearchctl locks release 之前它会一直存在。',
  'locks:release': '仍被持有的锁只有使用 --force=held 才会删除。',
  'master:etcd':
    'BYTES 是包含历史的文件大小，CONTENT 是当前数据的大小。两者相差很大时，先后运行 vearchctl master etcd compact 和 defrag 释放空间。各地址的状态见 vearchctl master etcd status。',
  'master:etcd:alarm':
    'NOSPACE：etcd 已满，拒绝所有写入。请先用 vearchctl master etcd compact 和 defrag 释放空间，再加 --disarm 运行本命令。CORRUPT：成员之间数据不一致；请先用其他成员恢复出错的成员。有告警时退出码为 10。',
  'master:etcd:compact':
    '当前数据保留。--at、meta history、meta diff 和 events 不再能读取更早的修订版本。自行运行 etcd 的 master 每小时执行一次。要缩小文件，请随后运行 vearchctl master etcd defrag。',
  'master:etcd:defrag':
    '碎片整理期间该地址无响应：每 GB 约需数秒。请先运行 vearchctl master etcd compact，由它产生空闲空间。',
  'master:etcd:status':
    'BYTES 是文件大小，USED 是已使用的部分。两者相差很大时，请运行 vearchctl master etcd defrag。有地址无响应时退出码为 8，有告警时为 10。',
  'master:leader':
    '每个 master 都可以处理请求，但后台任务同一时刻只在一个 master 上运行。原版 Vearch 的 master 不记录是哪一个。',
  'master:members':
    '包括元数据中的 master 和您指定的 master。STATE announced：该 master 已注册，但未向它查询。要更改 master 所运行的 etcd 的成员，见 vearchctl master members add 和 remove。',
  'master:etcd:migrate': `多个 master 需要 etcd。请先停止 master，在其机器上用其配置文件运行本命令，再重新启动它。分区服务器和 router 可以继续运行，期间文档照常服务。

如果迁移失败或中断，master 仍按原样启动。迁移后，内嵌元数据以另一名称保留，不再使用。`,
  'master:members:add':
    '新的 vearchctl master 在启动时会自行加入；本命令用于 Vearch 的 master。之后请启动新的 master，其配置文件中须包含全部 [[masters]]，并设 cluster_state = "existing"。该成员立即计入多数派。如果在它启动之前，运行中的成员不足多数派，则需要 --force=quorum。',
  'master:members:remove':
    '该成员的数据目录不能再使用。最后一个成员无法移除。如果其余成员没有多数派在线，则需要 --force=quorum。',
  'meta:backup': `文件中每个键一行 JSON，末尾有 SHA-256 校验和。只有所有者可读，因为其中含有存储的密码。只读命令可以用 --snapshot FILE 读取它。使用 --etcd-snapshot 时改为保存整个 etcd 数据库，包括历史和其他集群，如同 etcdctl snapshot save。

--encrypt-to 以 AES-256-GCM 加密文件；密钥由口令经 scrypt 得出。读取时请使用 --passphrase-file。丢失口令后备份无法恢复。`,
  'meta:delete':
    '在一个事务中删除所有记录，且仅当期间没有任何记录被更改。如果空间、分区或服务器需要某条记录，命令会先说明没有它什么会停止工作。要撤销，请运行 vearchctl meta undo。',
  'meta:diff': `每一侧可以是：live、@REVISION、@TIME（例如 @2h-ago 或 @14:02：该时刻的状态）、文件（etcd 快照或备份，也可写 FILE@REVISION），或上下文名。

--format patch 输出一个把前一状态变为后一状态的计划；用 vearchctl plan apply 执行。计划不含用户、服务器以及其他带租约的记录。如果期间有相关记录被更改，则拒绝执行。

有差异时退出码为 12，无差异为 0。`,
  'meta:edit':
    '仅当期间无人更改该记录时才会写入。否则编辑器会再次打开，其中包含双方的修改；如果双方修改了同一字段，则显示两个值。未能写入的内容保存在错误信息所指的文件中。编辑器按原样显示记录，包括密码。',
  'meta:get': '密码从不显示。--raw 只输出存储的值，可直接用于 vearchctl meta put。',
  'meta:history': '可追溯到 etcd 中尚存的最早历史。由 master 运行的 etcd 保留一小时。etcd 快照包含制作时的历史。',
  'meta:inspect': '读取整个文件并核对其 SHA-256 校验和。不需要 etcd。',
  'meta:put':
    '请用 --if-rev、--if-value 或 --if-absent 指明当前应有的内容；都不指定时需要 --force=blind。对该键无效的值需要 --force=schema。要撤销更改，请运行 vearchctl meta undo。',
  'meta:restore': `请先加 --simulate 运行：它不作更改，并显示恢复之后服务器和 master 会删除哪些数据。会失去最后一份副本时退出码为 11，会失去任何数据时为 10。

服务器、router、成员和锁不会更改，编号序列绝不调低。有分区服务器在线时需要 --force=online。要撤销，请运行 vearchctl meta undo。`,
  'meta:show':
    '类别：servers、failservers、dbs、spaces、space-configs、partitions、aliases、mutes、cordons、users、roles、routers、members、limits、locks、removals、replica-changes、duties、sequences。密码从不显示。',
  'meta:recover': '写回该记录最后一个有效值，来自 etcd 的历史，或本机上一条命令保留的副本。',
  'meta:undo':
    '恢复该次更改中所有键的旧值；如果其中任何一个此后已被更改，则全部不恢复。如果此后的更改需要该次更改写入的内容，须加上 --force=later。不指定编号时撤销最后一次更改；再次运行则继续往前撤销。master 或服务器所做的操作（例如删除空间）无法撤销，也绝不会被跳过。要重做某次更改，请按编号撤销对应的撤销操作。',
  'meta:validate':
    '只读取元数据：集群、旧的修订版本或快照的。未知的字段和键作为提示报告。使用 --schema v3.5 时，vearchctl 的 master 在该 Vearch 版本之外增加的字段也作为提示。退出码 0：没有问题，或仅有提示；10：有警告；11：有严重问题。要同时检查服务器和磁盘，请运行 vearchctl doctor。',
  'meta:watch':
    '每个更改的字段一行；使用 --json 或 -o jsonl 时每行一个 JSON 对象。--from 从较早的更改开始，可追溯到 etcd 中尚存的最早历史。运行到被中断或达到 --timeout 为止。',
  'node:cordon':
    '在运行 vearchctl node uncordon 之前，新空间、恢复、再平衡和移动都会跳过该服务器。需要 vearchctl 的 master；原版 Vearch 的 master 不支持。',
  'node:decommission':
    '每个副本先复制到另一台服务器，副本跟上之后才移除。最后删除该服务器的故障记录（如有）。之后请停止服务器。',
  'node:decommission:cancel':
    '尚无投票权的新副本会被移除；已有投票权的保留，其移动到此结束。要取消计划本身，请运行 vearchctl plan cancel。',
  'node:decommission:status': '列表为空表示服务器上已没有副本。STATE stays：该副本没有在移动。',
  'node:drain':
    '会先隔离（cordon）该服务器，使其不再获得新副本；用 vearchctl node uncordon 取消。无法移动的副本会连同原因列出，其余照常移动，退出码为 8。到 --deadline 仍在进行的移动由 master 完成；其余用 vearchctl plan resume 继续。',
  'node:forget':
    '仍有分区的副本在该服务器上时拒绝；请先用 vearchctl node recover 移走。恢复上线的服务器会自动重新注册。',
  'node:list': `与 health 一样，读取元数据并询问各节点。STATE up：有响应，或无法询问但租约有效。damaged：在运行，但其日志文件已被删除。silent：无响应。impostor：该地址由其他服务器应答。failed：服务器持有分区时租约过期，或其进程没有运行。frozen：租约已过期，但进程仍接受连接。ghost：有分区列出该节点，但它未注册。known：有记录但没有租约且未向它查询，或是已停止且没有副本的服务器，直到用 vearchctl node forget 清除。

--live 显示文档数、内存、磁盘和落后量。此时，没有运行的进程在 master 记录其故障之前显示为 silent，STATE 另有三个取值。leased：租约有效，但未向它查询。announced：已注册但未向它查询的 master。stopped：已停止且没有副本的服务器。`,
  'node:log-level':
    '更改在进程结束前有效；之后重新使用配置文件中的 global.level。需要 vearchctl 服务器；原版 Vearch 服务器不支持。',
  'node:logs':
    '指定节点编号时，可从任何机器获取这些分区服务器的日志。需要 vearchctl 服务器；原版 Vearch 服务器不支持。不指定时读取本机的日志，位于 --conf 的日志目录或 --log-dir。使用 --snapshot 时读取诊断包中的日志。日志很大时只读取末尾。',
  'node:ping':
    '分别测试 RPC、raft 心跳和 raft 复制端口。服务器一个端口有响应而另一个没有，是失去主副本的常见原因。有端口无响应时退出码为 8。需要 vearchctl 服务器；原版 Vearch 服务器不支持。',
  'node:preflight':
    '读取其数据目录，不作任何更改。显示集群是否会接受该服务器，以及它启动时会删除哪些分区。无法启动时退出码为 6，会删除数据时为 11。',
  'node:profile':
    '输出采样文件的文件名，该文件写在服务器所在机器的日志旁，可用 Chrome 或编辑器打开。内存按分配采样，因为完整的堆快照会使服务器停顿超过其租约。需要 vearchctl 服务器；原版 Vearch 服务器不支持。',
  'node:recover': '适用于多数副本在线的分区；其余分区会列出。最后删除该服务器的故障记录。',
  'node:register': `如果数据目录没有节点编号，则分配一个，并显示 master 返回的地址和分区，或拒绝的原因。该注册没有租约，因为没有服务器运行的租约会引来副本；租约由 vearchctl node start 取得。LEASE 显示已在运行的服务器的租约。

使用 --role router 时，只检查本机能否作为 router 被接受，以及 master 看到的地址。不写入任何内容。`,
  'node:replace': '适用于故障的和在线的服务器。服务器以编号指定，因为两者可能先后使用过同一地址。',
  'node:restart':
    '每台服务器先停止，再在后台启动；其上所有分区恢复健康后才轮到下一台。主副本最少的服务器先重启。一个文件代表所有用它启动的服务器，包括使用其他数据目录的。--max-unavailable 允许同时停止多台。会使分区失去多数派时拒绝。要重启其他机器上的服务器，如果那里有进程管理器会重新启动它，请使用 vearchctl node stop ID。',
  'node:start': `不使用 --conf 时，在本机回环上启动一个完整的集群，数据位于 ./vearch-data，无需 etcd。使用 --ps 3 时有三台分区服务器，因此空间可以有副本。增加的服务器使用数据目录下的子目录（ps2、ps3），端口依次高 10、20。

每个进程由一个线程应答所有请求。--processes 4 启动四个进程，每个进程各有一台分区服务器和一个 router，因此可用满四个核心；--processes auto 为每个核心启动一个。所有 router 共用配置的端口。分区服务器的目录和端口与 --ps 相同。崩溃的进程会重新启动。分区或副本分布在多台服务器上时，搜索才会用到所有进程。

进度显示在 stderr。所有角色就绪后，在 stdout 输出其地址。SIGINT 或 SIGTERM 使节点正常停止，第二次信号则立即停止。使用 --detach 时角色在后台进程中运行。

分区服务器保留其数据目录中的节点编号；新服务器取下一个编号。--node-id 为新服务器指定编号；较小的空闲编号会被跳过。如果数据目录属于另一节点，或该编号曾被分配，则拒绝，因为旧服务器可能恢复上线并以同一编号投票。如果服务器丢失了数据，请不加 --node-id 启动它，再用 vearchctl node replace 把旧服务器的副本交给它。`,
  'node:stats':
    'RATE：每秒请求数。P50、P99：一半和 99 % 的请求不超过此毫秒数。ERRORS：失败的请求数。四者均为最近一分钟的数据。',
  'node:stop': `指定节点编号时，停止任何机器上的该服务器。需要 vearchctl 服务器；原版 Vearch 服务器不支持。不指定时停止本机上的服务器，由 --conf 或 --data-dir 指定其数据目录，或由 --pid-file 指定其进程。

服务器先切换其主副本并完成正在处理的请求。进程管理器可能会重新启动它。会使分区失去多数派，或同一进程中还有其他角色时拒绝。--drain 先把所有副本移到其他服务器；请先隔离该服务器，否则可能又会放置新副本。`,
  'partitions:add-replica': '不指定 --to 时由放置规则选择服务器。',
  'partitions:disk': `向服务器查询。--data-dir 则读取本机的数据目录，无论服务器是否运行。VERDICT doomed：Vearch 服务器下次启动时会删除这些数据。orphan：没有记录提到该分区。extra：没有空间列出该副本。quarantine：数据已不再使用。DATA：引擎。RAFT：日志中的条目；已停止的服务器的所有分区共用一个日志，显示在没有 ID 的一行。QUARANTINE：不再使用的副本，见 vearchctl partitions quarantine。

--verify 在 --conf 或 --data-dir 的目录中，用校验和检查已停止的服务器的文件（日志记录、检查点和小文件）。不作任何更改，也不查询服务器。最近使用的引擎文件没有校验和。STATE torn：未确认的写入，下次启动时会移除。有文件损坏时退出码为 11。`,
  'partitions:explain': '等同于 vearchctl why partition ID --placement。',
  'partitions:list': `读取元数据并询问服务器，因此 STATE 与 health 的统计一致。只指定 --etcd 或使用快照文件时，只能比较各条记录。-o wide 显示分区不正常的原因。

--live 显示每个分区的文档数、大小、索引和最慢副本的落后量；-o wide 还显示 raft 状态。

--sources 逐个列出副本以及各来源的说法：空间记录、分区记录、raft 组和服务器。`,
  'partitions:locate': '分区由文档的 _id 决定。如果空间还按日期划分范围，则每个范围各显示一个分区。',
  'partitions:move': `先创建新副本并等待其跟上；如果旧副本是主副本，则切换主副本；然后移除旧副本。不指定 --to 时由放置规则选择服务器。需要 vearchctl 的 master；原版 Vearch 的 master 不支持。

--rate 限制分区文件的复制速度。主副本的 raft 日志中仍有的内容会通过日志全速到达；只要日志条目还没有被删除过（见 ps.raft_truncate_count），就是整个分区。10 分钟内未完成的复制会重新开始，因此所选速率应能在此时间内复制整个分区。`,
  'partitions:rebalance': '除非使用 --apply 或 --yes，否则只制定计划。前后的得分表示负载最高的服务器高出平均值多少。',
  'partitions:remove-replica':
    '如果该副本是主副本，则先切换主副本。如果是最后一个副本，或其余副本没有多数在线，则拒绝。',
  'partitions:show': 'ROLE 取自 raft；MATCH 和 LAG 是主副本所知的各副本进度。VERDICT 比较元数据、raft 与服务器。',
  'partitions:quarantine':
    '离开复制组的副本和损坏日志的分段会被隔离，而不是删除。超过 ps.quarantine_days 天后删除，但每个分区保留最新的一份。需要 vearchctl 服务器；原版 Vearch 服务器不支持。',
  'partitions:quarantine:clear':
    '先显示将删除的内容，再询问确认。如果某个分区在别处没有文档，则拒绝删除其最新的副本；要连它一起删除，请加 --force last-copy。需要 vearchctl 服务器；原版 Vearch 服务器不支持。',
  'partitions:restore':
    '让进度最新的副本单独担任主副本。如果没有剩余的副本，分区会用服务器隔离区中最新的副本重新开始；之后的写入不在其中。使用 --empty 时从没有文档的状态开始，使其空间可以再次写入。此后该分区只有一个副本：请用 vearchctl repair VC103 添加更多。需要 vearchctl 服务器；原版 Vearch 服务器不支持。',
  'partitions:salvage':
    '用于唯一的服务器因磁盘损坏而丢失部分日志的分区。先显示丢失了哪些日志条目，再询问确认。所有其他写入都会保留。只有两个副本时，损坏的副本也可以这样恢复工作：另一个副本拥有全部数据。有三个或更多副本时会被拒绝，因为服务器会从主副本恢复其副本。需要 vearchctl 服务器；原版 Vearch 服务器不支持。',
  'partitions:transfer-leader':
    '不指定 --to 时选择主副本最少的服务器。用 --from 代替分区编号时，切换该服务器的所有主副本，或其中 --max 个。需要 vearchctl 的 master；原版 Vearch 的 master 不支持。',
  'partitions:verify': `对已应用到同一条日志的副本，比较其文档数与最后一个文档编号。VERDICT partly：部分副本无法比较。副本不同时退出码为 11，部分或全部副本无法比较时为 8。

--deep 用校验和比较文档本身。期间可以继续写入；有变化的范围会重新比较。它会读取每个副本的全部文档，请设置较长的 --timeout。需要 vearchctl 服务器；原版 Vearch 服务器不支持。`,
  'plan:apply':
    '如果计划涉及的记录此后已被更改，则拒绝执行，不作任何更改。如果计划中的服务器期间出现、消失或被隔离，则给出警告。某一步失败时计划停止，因为后续步骤依赖于它。用 vearchctl plan resume 继续，使用 --step 和 --stop-on-error 之后也是如此。',
  'plan:cancel': '已完成的步骤保留。正在进行的移动如果还能撤回则撤回。之后可用 vearchctl plan resume 继续该计划。',
  'plan:list': '计划保存在本机，并记录每一步的结果。',
  'plan:rehearse': '显示执行计划前后的健康状况和问题、分区没有冗余副本的步骤、要复制的字节数，以及各服务器的副本数。',
  'plan:resume': '从第一个未完成的步骤开始。如果某个步骤可能已经执行，则先检查集群，再决定是否重做。',
  'plan:show': '使用 --json 时输出完整的计划；可保存为文件，交由他人审阅和执行。',
  repair: '只修复有唯一安全方案的问题。需要您决定时，会显示应查看的内容。vearchctl doctor list 显示哪些检查可以修复。',
  'repair:plan':
    '从 vearchctl doctor --json 的输出中读取问题；可先删去不想修复的。已不存在的问题或需要您决定的问题会跳过并说明。',
  repl: `等同于在终端中不带命令运行 vearchctl。输入命令时前面不写 vearchctl。各命令共用连接。此处给出的选项对每个命令都有效。

Tab 补全命令、选项、编号和名称。Ctrl-C 停止正在运行的命令，Ctrl-D 退出。以空格开头的行不保存到历史。来自 -e、-f 或管道输入的行作为脚本执行，在第一个错误处停止，除非其中有 set -k。管道和变量的用法见 vearchctl cheat。`,
  'requests:kill':
    '其客户端立即收到错误。写入仍可能生效，错误信息会说明这一点。服务器已开始的搜索会执行完，其结果被丢弃。',
  'requests:list':
    '耗时最长的在前。搜索或写入在接收它的 router 上出现一次，并在处理它的每个分区上各出现一次；PART-OF（使用 -o wide）是它在 router 上的编号。',
  'requests:slow': `达到其空间的 slow_search_time（默认 1000 毫秒）的请求为慢请求；用 vearchctl space config set 更改，0 表示不记录。每个 router 和服务器保留最近 200 个，直到重启。

PHASES（毫秒），在 router 上：receive（直到收到完整的请求）、partitions（等待服务器）、router（其余）。在服务器上：queue（直到开始）、ready（直到副本可以应答）、work（其余）。`,
  'role:create': '该角色只有您授予的权限。',
  'role:grant': '权限会累加：ReadOnly 与 WriteOnly 合为 WriteRead。拥有该角色的用户立即获得这些权限。',
  'role:revoke': '该角色失去对所列资源的全部访问权限。',
  'router:cache':
    '查询 --router 指定的每个 router。SAME：缓存是否与第一个 router 相同。无需刷新缓存，因为 router 会跟随元数据更新。',
  'router:forget': '对于崩溃的 router，health 和 doctor 会一直报告，直到它重新启动。正常停止的 router 不会被报告。',
  run: `每行一个命令，写法同 vearchctl repl 的提示符，支持管道、变量、循环和 # 注释。以 | 或 \\ 结尾的行在下一行继续。此处给出的选项对每一行都有效。退出码为最后一个失败的行的退出码。

文件中的 set -e 或选项 -e 使执行在第一个失败的行处停止。`,
  'space:config:set':
    '可用的设置：engine_cache_size、path、slow_search_time、refresh_interval、enable_id_cache。未指定的设置保持不变。',
  'space:create': `表结构与 POST /dbs/DB/spaces 请求体的 JSON 相同：fields、partition_num、replica_num 等。名称可以省略。

--check 不创建任何内容。它列出会使 master 拒绝或等待的原因，并逐台说明服务器的情况。可以创建时退出码为 0，否则为 6。VERDICT out：不能使用该服务器。`,
  'space:delete': '文档无法恢复。日志只保留元数据记录。',
  'space:health': '退出码 0：绿；10：黄；11：红。整个集群见 vearchctl health。',
  'space:list': '只读取元数据，因此也可与 --snapshot 和 --at 一起使用。ENABLED –：空间正在创建。',
  'space:partitions:cancel': '空间保留原有分区，新分区会被删除。',
  'space:partitions:set':
    '新分区接管全部文档，因此期间空间需要两倍的磁盘。若超时，master 会继续完成。space partitions cancel 可放弃变更。',
  'space:ranges:add':
    '范围包含从上一个范围结束到 UNTIL 之前的文档，分区数与其他范围相同。如果后面的范围中有这些日期的文档，它们会移入新范围。',
  'space:ranges:drop': '文档无法恢复。这些日期的新文档进入下一个范围。',
  'space:replicas:set': '对所有分区逐个增加或移除副本，每一步都等待完成：请设置较长的 --timeout。',
  'space:schema': '只读取元数据，因此也可与 --snapshot 和 --at 一起使用。',
  'space:show': '只读取元数据，因此也可与 --snapshot 和 --at 一起使用。',
  status:
    '显示 master、etcd、服务器、空间、按状态统计的分区、最近一分钟的请求，以及集群不健康时的原因。退出码同 vearchctl health。',
  top: `显示集群状态，下方为服务器、分区或 router，每 2 秒刷新一次，或按 --watch 设置。无法连接集群时，屏幕保留最后的数据并显示其时间。按键：n、p 和 o（或 Tab）切换服务器、分区与 router，左右键选择排序列，r 反转次序，方向键与翻页键滚动，Enter 显示所标行的详情，空格暂停，? 显示全部按键，q 退出。

如果输出不是终端，或使用 --output、--columns、--limit、--snapshot 或 --at，则只输出一次数据，默认每行一个 JSON。使用 --watch 时反复查询，每次变化输出一行。

STATE silent：服务器有租约但无响应。ghost：有分区列出该服务器，但它未注册。`,
  'user:create': '密码从文件读取或在提示时输入，绝不取自命令行，因为其他用户可能看到。',
  'upgrade:check': `在集群仍运行旧版本时，用新版本运行此命令，例如从克隆的仓库或用 npx 运行。不做任何更改。输出正在运行的版本、妨碍滚动升级的问题、之后能否重新启动旧版本，以及按顺序排列的命令。

READY：退出码 0。POSSIBLE，即有警告，例如写入会暂停：10。BLOCKED：11。UNKNOWN，即没有服务器响应：4。`,
  'user:passwd':
    '新密码从文件读取或在提示时输入。root 可以更改所有密码，其他用户只能更改自己的，且其角色须有用户的写权限。旧密码就是本命令登录所用的密码；此后请用 --password-file 提供新密码。',
  'user:set-role': '每个用户有一个角色。只有角色为 root 的用户才能把该角色授予他人。',
  'user:list': 'PASSWORD plain：原版 Vearch 以明文存储密码；vearchctl 的 master 存储其散列值。',
  wait: '当 --filter、--db 和 --space 所选的每个对象都满足条件，且至少有一个对象时成功；使用 --gone 时，没有对象即成功。最长等待 --timeout（默认 60 秒），集群无响应时也继续等待。',
}
