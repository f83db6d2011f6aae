/** The descriptions of commands. */
export const descriptionsChinese = {
  'Reads only the metadata, so it also works with --snapshot and --at.':
    '只读取元数据，因此也可与 --snapshot 和 --at 一起使用。',
  'Reads the local journal, which records every change before it is made. OUTCOME unknown: the change may or may not have happened. For changes made elsewhere, see vearchctl meta history.':
    '读取本机日志，每次更改在执行之前都先记入其中。OUTCOME unknown：不确定更改是否已执行。其他机器所做的更改见 vearchctl meta history。',
  'Passwords are never shown.': '密码从不显示。',
  'Writes go on meanwhile. The backup has one state of each partition, with everything that was acknowledged before it began; backup show tells which. Only what has changed since the last backup is stored.\n\nA directory must be shared by all masters and partition servers, at the same path. The backup continues if this command is interrupted: tasks list has the progress.':
    '备份期间可以继续写入。备份包含每个分区的一个状态，其中有备份开始之前已确认的全部写入；具体是哪个状态见 backup show。只存储自上次备份以来更改的部分。\n\n目录必须由所有 master 和分区服务器以相同路径共享。中断本命令后备份会继续：进度见 tasks list。',
  'Reads the storage from this machine and needs no cluster. Backups that were not completed are left out. backup restore --at can restore every second from TIME to UNTIL, apart from those in EXCEPT.':
    '从本机读取存储，不需要集群。未完成的备份不会列出。backup restore --at 可以恢复到 TIME 与 UNTIL 之间的任意一秒，EXCEPT 中的除外。',
  'Makes a new space, and its db if there is none. An existing space is never overwritten: choose another name with --as. The space answers when all its replicas have their documents; if the restore fails, nothing is left of the space.\n\nWith --at, the log that a schedule has shipped leads from a backup to that second: the space has every write that was acknowledged before it, and none that was sent after it. backup list tells which times are possible.\n\nFor a backup of another cluster, name that cluster with --of-cluster.':
    '新建一个空间，如果没有所属的数据库也会新建。从不覆盖已有的空间：请用 --as 选择其他名称。所有副本都有文档之后，空间才可使用；如果恢复失败，该空间不会留下任何内容。\n\n使用 --at 时，会在备份之上应用备份计划所归档的日志，直到那一秒：空间包含此前已确认的全部写入，不包含此后发送的写入。可以恢复到哪些时间见 backup list。\n\n恢复其他集群的备份时，请用 --of-cluster 指定该集群。',
  'INDEX is the last entry of the log of the partition that the backup includes. It has everything that was acknowledged before TIME.':
    'INDEX 是备份包含的该分区日志的最后一条。TIME 之前已确认的写入都在其中。',
  'Reads every file of the backups and compares its checksum. Exit code 11 if a file is missing or has changed; the file is named. A backup with --full repairs files that the cluster still has.':
    '读取备份的每个文件并比较校验和。文件缺失或已更改时退出码为 11，并指出该文件。使用 --full 的备份会修复集群中仍有的文件。',
  'bash: in ~/.bashrc, source <(vearchctl completion bash)\n\nzsh: in ~/.zshrc, source <(vearchctl completion zsh)\n\nfish: vearchctl completion fish > ~/.config/fish/completions/vearchctl.fish\n\npwsh: in $PROFILE, vearchctl completion pwsh | Out-String | Invoke-Expression':
    'bash：在 ~/.bashrc 中加入 source <(vearchctl completion bash)\n\nzsh：在 ~/.zshrc 中加入 source <(vearchctl completion zsh)\n\nfish：执行 vearchctl completion fish > ~/.config/fish/completions/vearchctl.fish\n\npwsh：在 $PROFILE 中加入 vearchctl completion pwsh | Out-String | Invoke-Expression',
  'Compares the values in effect, including defaults; comments and the order of keys do not matter. A number is the id of a running server, which is asked for its settings. Requires vearchctl servers; original Vearch servers do not support it. Secrets are compared but not shown. Exit code 12 if there are differences.':
    '比较实际生效的值，包括默认值；注释和键的次序不影响结果。数字表示运行中的服务器编号，会向它查询设置。需要 vearchctl 服务器；原版 Vearch 服务器不支持。密钥会比较但不显示。有差异时退出码为 12。',
  'Exit code 0: no problems, or notes only; 10: warnings; 11: errors, no node can start with this file.':
    '退出码 0：没有问题，或仅有提示；10：有警告；11：有错误，节点无法用此文件启动。',
  'Comments are kept. An invalid value is refused, and the file is not changed. A node reads its file only when it starts, so restart it afterwards.':
    '注释会保留。无效的值会被拒绝，文件不会更改。节点只在启动时读取配置文件，因此修改后请重启节点。',
  'Without --conf, shows the built-in defaults that "node start all" uses. -o wide shows why a default was chosen.':
    '不指定 --conf 时显示 "node start all" 使用的内置默认值。-o wide 显示选择该默认值的原因。',
  'Keys with a default are commented out. Fill in the remaining ones.': '有默认值的键已注释掉。请填写其余的键。',
  'Does not connect to the cluster. To check the connection, run vearchctl context test.':
    '不会连接集群。要检查连接，请运行 vearchctl context test。',
  "Contains the metadata and the status of masters, servers and etcd, but no passwords, configuration files or documents. A server that does not respond takes at most --node-timeout. It also has the last hour of the servers' logs, or as much as --since says; read them with vearchctl node logs --snapshot FILE. --redact=strict replaces addresses and user-defined names by placeholders; the same name always gets the same placeholder.\n\nCommands that only read can use the file instead of the cluster: --snapshot FILE.":
    '包含元数据以及 master、服务器和 etcd 的状态，不含密码、配置文件和文档。无响应的服务器最多耗时 --node-timeout。还包含服务器最近一小时的日志，或 --since 指定的时长；用 vearchctl node logs --snapshot FILE 查看。--redact=strict 用代号替换地址和用户自定义的名称；同一名称的代号始终相同。\n\n只读命令可以用 --snapshot FILE 读取该文件，代替集群。',
  'Same as vearchctl doctor --snapshot FILE.': '等同于 vearchctl doctor --snapshot FILE。',
  'To examine one sample, pass the file with --snapshot and the time with --at, for example to vearchctl doctor or vearchctl node stats.':
    '要查看某次采样，请用 --snapshot 指定文件，用 --at 指定时间，例如用于 vearchctl doctor 或 vearchctl node stats。',
  'A background process records the changes between samples, the events of vearchctl events and the figures of vearchctl node stats. It stops when you stop it, when the time is up, or before the file exceeds its size limit, and then writes a debug bundle. A sample that fails or takes longer than --timeout is recorded as failed, and the capture continues. Passwords, configuration files and documents are never included.\n\nCommands that only read can use the bundle: --snapshot FILE shows the cluster at the end of the capture, and --at TIME the last sample before that time. vearchctl events --snapshot FILE lists the events.':
    '后台进程记录各次采样之间的变化、vearchctl events 的事件以及 vearchctl node stats 的数字。手动停止、到达时长，或文件将超过大小限制时停止，然后写入诊断包。失败或超过 --timeout 的采样会记为失败，采集继续进行。不含密码、配置文件和文档。\n\n只读命令可以读取该诊断包：--snapshot FILE 显示采集结束时的集群，--at TIME 显示该时刻之前最后一次采样。vearchctl events --snapshot FILE 列出其中的事件。',
  'STATE cut off: the process was killed before it wrote its bundle. To write the bundle now, run vearchctl debug capture stop.':
    'STATE cut off：进程在写入诊断包之前被终止。要立即写入诊断包，请运行 vearchctl debug capture stop。',
  'If the capture process was killed, its bundle is written now from the samples recorded so far.':
    '如果采集进程已被终止，则现在用已记录的采样写入诊断包。',
  'Runs all checks, or the ones you name. Checks whose data is unavailable are listed as skipped and never count as passed.\n\nExit code 0: no problems, or notes only; 10: warnings; 11: critical problems; 8: no problems found, but the cluster did not answer what some checks need; 4: nothing could be checked.':
    '执行全部检查，或指定的检查。缺少数据的检查会列为已跳过，绝不视为通过。\n\n退出码 0：没有问题，或仅有提示；10：有警告；11：有严重问题；8：没有发现问题，但集群没有回答部分检查所需的内容；4：无法执行任何检查。',
  'Shows how many documents match, and asks before it deletes them. They cannot be recovered.':
    '显示有多少文档符合条件，并在删除之前询问。删除后无法恢复。',
  'The name of the file tells its format: .csv, .tsv, .json, .jsonl or .parquet, also with .gz. Importing it gives the same documents. An export that was interrupted goes on with --resume.':
    '文件名决定格式：.csv、.tsv、.json、.jsonl 或 .parquet，也可以加 .gz。导入该文件得到相同的文档。中断的导出可用 --resume 继续。',
  'Exit code 3 if none of them exists, and 8 if some do not.': '一个都不存在时退出码为 3，有些不存在时为 8。',
  'Words are searched in all fields with a full-text index. If the space records a model (documents import --embed), their meaning is searched too, and both are ranked together. Words after the space show their hits as text to read, and --text as a table.\n\n_SCORE is the squared distance for the metric L2 and the number of differing bits for BINARYIVF, where less is nearer, and the dot product for InnerProduct, where more is nearer. With words, more is better.\n\n--explain shows how each partition searched instead of what was found: the server that answered, whether it used the index or compared every document, among how many candidates the hits were chosen, and the time in the engine and in all, in milliseconds.':
    '在所有带全文索引的字段中搜索词语。如果空间记录了模型（documents import --embed），也会按语义搜索，并将两者合并排序。词语写在空间之后时，结果显示为便于阅读的文本；使用 --text 时显示为表格。\n\n_SCORE：度量为 L2 时是距离的平方，索引为 BINARYIVF 时是不同的位数，越小越近；度量为 InnerProduct 时是点积，越大越近。按词语搜索时越大越好。\n\n--explain 不显示找到的文档，而是显示每个分区如何搜索：应答的服务器、是使用索引还是比较了每个文档、命中结果是从多少个候选中选出的，以及在引擎中和总共所用的时间（毫秒）。',
  'Of a document that exists, only the given fields change. For files with many documents, use vearchctl documents import.':
    '对已有的文档，只更改给出的字段。包含许多文档的文件请用 vearchctl documents import 导入。',
  "Reads CSV, TSV, JSON, JSON Lines, Parquet, .xlsx, .npy, .npz, .fvecs and .ivecs, also gzipped; - is the standard input. Columns go to the fields of the same name, and a column id or _id to the id of the document. --create proposes a space for the file, and creates it after a confirmation. If a number does not fit a field of integers, the import offers to widen the field.\n\nA folder, and files of Markdown or plain text, are cut into chunks with the fields source, heading, line and text. Importing them again removes the chunks that are gone.\n\n--embed adds a vector for the text of each document, from a local model or from an endpoint of OpenAI's embeddings API. The space records the model, and later imports embed only the texts that changed.\n\n--limit 100 imports the first 100 rows, to try it.\n\nOf rows with the same id the last one wins, and the earlier ones count as REPLACED.\n\nA row that cannot be written does not stop the others: it is reported, and kept in FILE.rejected.jsonl. Exit code 8 if there are such rows. An import that was interrupted goes on with --resume.":
    '读取 CSV、TSV、JSON、JSON Lines、Parquet、.xlsx、.npy、.npz、.fvecs 和 .ivecs，也可以是 gzip 压缩的；- 表示标准输入。列写入同名的字段，列 id 或 _id 作为文档编号。--create 为文件提出空间的方案，确认后创建。如果某个数放不进整数字段，导入会提议加宽该字段。\n\n目录以及 Markdown 或纯文本文件会被切成文本块，其字段为 source、heading、line 和 text。再次导入时会删除已不存在的文本块。\n\n--embed 用本地模型或兼容 OpenAI embeddings API 的端点为每个文档的文本生成向量。空间会记录该模型，以后的导入只为有变化的文本生成向量。\n\n--limit 100 只导入前 100 行，用于试验。\n\n编号相同的行以最后一行为准，之前的行计入 REPLACED。\n\n无法写入的行不影响其他行：会报告，并保存在 FILE.rejected.jsonl 中。有这样的行时退出码为 8。中断的导入可用 --resume 继续。',
  'REPAIR yes: vearchctl repair can fix what the check finds.':
    'REPAIR yes：vearchctl repair 可以修复该检查发现的问题。',
  'Applies to everyone who checks this cluster, for at most 30 days. The doctor still reports how many findings are muted.':
    '对检查此集群的所有人有效，最长 30 天。doctor 仍会报告屏蔽了多少问题。',
  'Without a word, lists all known words. Does not connect to the cluster.':
    '不指定词则列出所有已知的词。不会连接集群。',
  'Prints OK, DEGRADED, CRITICAL or UNKNOWN, and how many partitions can be written and read. Exit code 0, 10, 11 or 4. UNKNOWN: the servers needed to tell did not respond.\n\nAll servers are asked at the same time, each for at most --node-timeout, so a server that is down does not delay the result further.':
    '输出 OK、DEGRADED、CRITICAL 或 UNKNOWN，以及可写和可读的分区数。退出码 0、10、11 或 4。UNKNOWN：判断所需的服务器无响应。\n\n同时查询所有服务器，每台最多 --node-timeout，因此已下线的服务器不会进一步拖慢结果。',
  'A sequence can only be raised, and not below an id that is in use.': '序列只能调高，且不能低于已使用的编号。',
  'Exit code 11 if a sequence is behind or does not hold a number. With Vearch or an earlier version, the next object created would then clash with an old one, and a server may delete the data of the old one. To fix it, run vearchctl ids bump.':
    '如有序列落后或其值不是数字，退出码为 11。在 Vearch 或较早版本中，此时下一个创建的对象会与旧对象冲突，服务器可能删除旧对象的数据。要修复，请运行 vearchctl ids bump。',
  'Changes nothing unless --allocate is given. STATUS behind: the next id is already in use. This version skips such ids; Vearch and earlier versions would assign them again.':
    '除非使用 --allocate，否则不作更改。STATUS behind：下一个编号已被使用。此版本会跳过这些编号；Vearch 和较早版本会再次分配它们。',
  'STATE abandoned: the lock has no lease, or its lease has expired. It stays until you run vearchctl locks release.':
    'STATE abandoned：该锁没有租约，或租约已过期。在运行 vearchctl locks release 之前它会一直存在。',
  'A lock that is still held is deleted only with --force=held.': '仍被持有的锁只有使用 --force=held 才会删除。',
  'NOSPACE: etcd is full and refuses every write. First free space with vearchctl master etcd compact and defrag, then run this with --disarm. CORRUPT: the members have different data; first restore the wrong member from the others. Exit code 10 if there are alarms.':
    'NOSPACE：etcd 已满，拒绝所有写入。请先用 vearchctl master etcd compact 和 defrag 释放空间，再加 --disarm 运行本命令。CORRUPT：成员之间数据不一致；请先用其他成员恢复出错的成员。有告警时退出码为 10。',
  'Current data stays. Older revisions are no longer available to --at, meta history, meta diff and events. Masters that run etcd themselves do this every hour. To shrink the file, run vearchctl master etcd defrag afterwards.':
    '当前数据保留。--at、meta history、meta diff 和 events 不再能读取更早的修订版本。自行运行 etcd 的 master 每小时执行一次。要缩小文件，请随后运行 vearchctl master etcd defrag。',
  'An endpoint does not respond while it is defragmented: a few seconds for each GB. Run vearchctl master etcd compact first, which creates the free space.':
    '碎片整理期间该地址无响应：每 GB 约需数秒。请先运行 vearchctl master etcd compact，由它产生空闲空间。',
  'BYTES is the size of the file, USED the part in use. If they differ a lot, run vearchctl master etcd defrag. Exit code 8 if an endpoint does not respond, 10 if there is an alarm.':
    'BYTES 是文件大小，USED 是已使用的部分。两者相差很大时，请运行 vearchctl master etcd defrag。有地址无响应时退出码为 8，有告警时为 10。',
  'Every master answers requests, but background tasks run on only one master at a time. Original Vearch masters do not record which one it is.':
    '每个 master 都可以处理请求，但后台任务同一时刻只在一个 master 上运行。原版 Vearch 的 master 不记录是哪一个。',
  'Includes the masters in the metadata and those you named. STATE announced: the master is registered but was not asked. To change the members of the etcd that the masters run, see vearchctl master members add and remove.':
    '包括元数据中的 master 和您指定的 master。STATE announced：该 master 已注册，但未向它查询。要更改 master 所运行的 etcd 的成员，见 vearchctl master members add 和 remove。',
  'Several masters need etcd. Stop the master, run this on its machine with its configuration file, and start it again. Partition servers and routers can keep running; documents are served meanwhile.\n\nIf the move fails or is interrupted, the master starts as before. Afterwards the embedded metadata is kept under another name, and nothing uses it.':
    '多个 master 需要 etcd。请先停止 master，在其机器上用其配置文件运行本命令，再重新启动它。分区服务器和 router 可以继续运行，期间文档照常服务。\n\n如果迁移失败或中断，master 仍按原样启动。迁移后，内嵌元数据以另一名称保留，不再使用。',
  'A new vearchctl master adds itself when it starts. Use this for a master of Vearch. Afterwards start the new master with all [[masters]] in its configuration file and cluster_state = "existing". The member counts towards the majority immediately. If the running members alone are not a majority until it starts, this needs --force=quorum.':
    '新的 vearchctl master 在启动时会自行加入；本命令用于 Vearch 的 master。之后请启动新的 master，其配置文件中须包含全部 [[masters]]，并设 cluster_state = "existing"。该成员立即计入多数派。如果在它启动之前，运行中的成员不足多数派，则需要 --force=quorum。',
  'The data directory of the member cannot be used again. The last member cannot be removed. If no majority of the remaining members is up, this needs --force=quorum.':
    '该成员的数据目录不能再使用。最后一个成员无法移除。如果其余成员没有多数派在线，则需要 --force=quorum。',
  'The file has one JSON line for each key and a SHA-256 checksum at the end. Only its owner can read it, because it contains stored passwords. Commands that only read can use it with --snapshot FILE. With --etcd-snapshot, the whole etcd database is saved instead, including the history and other clusters, as with etcdctl snapshot save.\n\n--encrypt-to encrypts the file with AES-256-GCM; the key is derived from the passphrase with scrypt. To read the file, pass --passphrase-file. Without the passphrase the backup cannot be recovered.':
    '文件中每个键一行 JSON，末尾有 SHA-256 校验和。只有所有者可读，因为其中含有存储的密码。只读命令可以用 --snapshot FILE 读取它。使用 --etcd-snapshot 时改为保存整个 etcd 数据库，包括历史和其他集群，如同 etcdctl snapshot save。\n\n--encrypt-to 以 AES-256-GCM 加密文件；密钥由口令经 scrypt 得出。读取时请使用 --passphrase-file。丢失口令后备份无法恢复。',
  'All records are deleted in one transaction, and only if none of them has changed in the meantime. If spaces, partitions or servers need a record, the command first says what stops working without it. To undo it, run vearchctl meta undo.':
    '在一个事务中删除所有记录，且仅当期间没有任何记录被更改。如果空间、分区或服务器需要某条记录，命令会先说明没有它什么会停止工作。要撤销，请运行 vearchctl meta undo。',
  'Each side is one of: live, @REVISION, @TIME (for example @2h-ago or @14:02: the state at that time), a file (etcd snapshot or backup, also FILE@REVISION), or the name of a context.\n\n--format patch prints a plan that changes the first state into the second; run it with vearchctl plan apply. The plan leaves out users, servers and other records with a lease. It is refused if one of its records has changed in the meantime.\n\nExit code 12 if there are differences, 0 if not.':
    '每一侧可以是：live、@REVISION、@TIME（例如 @2h-ago 或 @14:02：该时刻的状态）、文件（etcd 快照或备份，也可写 FILE@REVISION），或上下文名。\n\n--format patch 输出一个把前一状态变为后一状态的计划；用 vearchctl plan apply 执行。计划不含用户、服务器以及其他带租约的记录。如果期间有相关记录被更改，则拒绝执行。\n\n有差异时退出码为 12，无差异为 0。',
  'The record is written only if nobody else has changed it in the meantime. Otherwise the editor opens again with both changes; if both changed the same field, it shows both values. Text that could not be written is saved in a file that the error message names. The editor shows the record unmasked, including passwords.':
    '仅当期间无人更改该记录时才会写入。否则编辑器会再次打开，其中包含双方的修改；如果双方修改了同一字段，则显示两个值。未能写入的内容保存在错误信息所指的文件中。编辑器按原样显示记录，包括密码。',
  'Passwords are never shown. --raw prints the stored value alone, as vearchctl meta put takes it.':
    '密码从不显示。--raw 只输出存储的值，可直接用于 vearchctl meta put。',
  'Goes back as far as the history in etcd. An etcd run by a master keeps one hour. An etcd snapshot contains the history from the time it was taken.':
    '可追溯到 etcd 中尚存的最早历史。由 master 运行的 etcd 保留一小时。etcd 快照包含制作时的历史。',
  'Reads the whole file and verifies its SHA-256 checksum. Does not need etcd.':
    '读取整个文件并核对其 SHA-256 校验和。不需要 etcd。',
  'State what you expect to be stored now with --if-rev, --if-value or --if-absent; without one of them, the command needs --force=blind. A value that is invalid for the key needs --force=schema. To undo the change, run vearchctl meta undo.':
    '请用 --if-rev、--if-value 或 --if-absent 指明当前应有的内容；都不指定时需要 --force=blind。对该键无效的值需要 --force=schema。要撤销更改，请运行 vearchctl meta undo。',
  'Run it with --simulate first: it changes nothing and shows which data servers and masters would delete after the restore. Exit code 11 if a last copy would be lost, 10 if any data would be lost.\n\nServers, routers, members and locks are not changed, and id sequences are never lowered. While partition servers are up, the restore needs --force=online. To undo it, run vearchctl meta undo.':
    '请先加 --simulate 运行：它不作更改，并显示恢复之后服务器和 master 会删除哪些数据。会失去最后一份副本时退出码为 11，会失去任何数据时为 10。\n\n服务器、router、成员和锁不会更改，编号序列绝不调低。有分区服务器在线时需要 --force=online。要撤销，请运行 vearchctl meta undo。',
  'Kinds: servers, failservers, dbs, spaces, space-configs, partitions, aliases, mutes, cordons, users, roles, routers, started-routers, started-servers, members, limits, locks, deletions, removals, replica-changes, backup-tasks, restarts, running-plans, transfers, notices, backup-schedules, scheduled-backups, duties, sequences. Passwords are never shown.':
    '类别：servers、failservers、dbs、spaces、space-configs、partitions、aliases、mutes、cordons、users、roles、routers、members、limits、locks、deletions、removals、replica-changes、backup-tasks、restarts、running-plans、transfers、notices、backup-schedules、scheduled-backups、duties、sequences。密码从不显示。',
  'Writes back its last valid value, from the history of etcd or from the copy that the last command on this machine kept.':
    '写回该记录最后一个有效值，来自 etcd 的历史，或本机上一条命令保留的副本。',
  'Restores the old value of every key of the change, or none if one of them has changed since. If later changes need what the change wrote, it takes --force=later. Without an id it undoes the last change; run it again to go further back. What a master or a server did, such as deleting a space, cannot be undone, and is never skipped. To redo a change, undo its undo by id.':
    '恢复该次更改中所有键的旧值；如果其中任何一个此后已被更改，则全部不恢复。如果此后的更改需要该次更改写入的内容，须加上 --force=later。不指定编号时撤销最后一次更改；再次运行则继续往前撤销。master 或服务器所做的操作（例如删除空间）无法撤销，也绝不会被跳过。要重做某次更改，请按编号撤销对应的撤销操作。',
  'Reads only the metadata: of the cluster, an old revision or a snapshot. Unknown fields and keys are reported as notes. With --schema v3.5, fields that vearchctl masters add to those of this Vearch release are notes too. Exit code 0: no problems, or notes only; 10: warnings; 11: critical problems. To check servers and disks as well, run vearchctl doctor.':
    '只读取元数据：集群、旧的修订版本或快照的。未知的字段和键作为提示报告。使用 --schema v3.5 时，vearchctl 的 master 在该 Vearch 版本之外增加的字段也作为提示。退出码 0：没有问题，或仅有提示；10：有警告；11：有严重问题。要同时检查服务器和磁盘，请运行 vearchctl doctor。',
  'Prints one line for each changed field, or one JSON object with --json or -o jsonl. --from starts with older changes, as far back as the history in etcd. Runs until interrupted or for --timeout.':
    '每个更改的字段一行；使用 --json 或 -o jsonl 时每行一个 JSON 对象。--from 从较早的更改开始，可追溯到 etcd 中尚存的最早历史。运行到被中断或达到 --timeout 为止。',
  'New spaces, recovery, rebalancing and moves skip the server until you run vearchctl node uncordon. Requires vearchctl masters; original Vearch masters do not support it.':
    '在运行 vearchctl node uncordon 之前，新空间、恢复、再平衡和移动都会跳过该服务器。需要 vearchctl 的 master；原版 Vearch 的 master 不支持。',
  'Each replica is first copied to another server and removed only when the copy is up to date. At the end the failure record of the server is deleted, if there is one. Then stop the server.':
    '每个副本先复制到另一台服务器，副本跟上之后才移除。最后删除该服务器的故障记录（如有）。之后请停止服务器。',
  'A new replica that cannot vote yet is removed again. One that can vote stays, and its move ends. To cancel the plan itself, run vearchctl plan cancel.':
    '尚无投票权的新副本会被移除；已有投票权的保留，其移动到此结束。要取消计划本身，请运行 vearchctl plan cancel。',
  'An empty list means that the server is empty. STATE stays: this replica is not being moved.':
    '列表为空表示服务器上已没有副本。STATE stays：该副本没有在移动。',
  'The server is cordoned first, so that nothing is placed on it again; vearchctl node uncordon ends that. Replicas that cannot be moved are listed with the reason, the others are moved, and the exit code is 8. Moves still running at the --deadline are finished by the masters; continue the rest with vearchctl plan resume.':
    '会先隔离（cordon）该服务器，使其不再获得新副本；用 vearchctl node uncordon 取消。无法移动的副本会连同原因列出，其余照常移动，退出码为 8。到 --deadline 仍在进行的移动由 master 完成；其余用 vearchctl plan resume 继续。',
  'Refused while partitions still have replicas on the server; first move them with vearchctl node replace. A server that comes back registers again by itself.':
    '仍有分区的副本在该服务器上时拒绝；请先用 vearchctl node replace 移走。恢复上线的服务器会自动重新注册。',
  'Reads the metadata and asks the nodes, as health does. STATE up: it responded, or it cannot be asked and its lease is valid. damaged: it runs, but files of its log were deleted. silent: it did not respond. impostor: another server answers at its address. failed: the lease expired while the server held partitions, or its process is not running. frozen: the lease expired, but the process accepts connections. ghost: partitions list the node, but it is not registered. known: it has a record without a lease and was not asked, or it is a stopped server without replicas, which is listed until vearchctl node forget.\n\n--live shows documents, memory, disk and lag. There, a process that is not running is silent until a master records its failure, and STATE has three more values. leased: its lease is valid, but it was not asked. announced: a registered master that was not asked. stopped: a server that was stopped and has no replicas.':
    '与 health 一样，读取元数据并询问各节点。STATE up：有响应，或无法询问但租约有效。damaged：在运行，但其日志文件已被删除。silent：无响应。impostor：该地址由其他服务器应答。failed：服务器持有分区时租约过期，或其进程没有运行。frozen：租约已过期，但进程仍接受连接。ghost：有分区列出该节点，但它未注册。known：有记录但没有租约且未向它查询，或是已停止且没有副本的服务器，直到用 vearchctl node forget 清除。\n\n--live 显示文档数、内存、磁盘和落后量。此时，没有运行的进程在 master 记录其故障之前显示为 silent，STATE 另有三个取值。leased：租约有效，但未向它查询。announced：已注册但未向它查询的 master。stopped：已停止且没有副本的服务器。',
  'The change lasts until the process ends; then global.level of the configuration file applies again. Requires vearchctl servers; original Vearch servers do not support it.':
    '更改在进程结束前有效；之后重新使用配置文件中的 global.level。需要 vearchctl 服务器；原版 Vearch 服务器不支持。',
  'Fetches the logs of the named partition servers, masters and routers from any machine, with the signkey. Requires vearchctl nodes; original Vearch does not support it. Without names, reads the logs on this machine, from the log directory of --conf or from --log-dir. With --snapshot, reads the logs in a debug bundle. Only the end of a large log is read.':
    '使用 signkey 从任何机器获取指定的分区服务器、master 和 router 的日志。需要 vearchctl 节点；原版 Vearch 不支持。不指定时读取本机的日志，位于 --conf 的日志目录或 --log-dir。使用 --snapshot 时读取诊断包中的日志。日志很大时只读取末尾。',
  'Tests RPC, raft heartbeat and raft replication separately. A server that responds on one port but not on another is a common cause of lost leaders. Exit code 8 if a port does not respond. Requires vearchctl servers; original Vearch servers do not support it.':
    '分别测试 RPC、raft 心跳和 raft 复制端口。服务器一个端口有响应而另一个没有，是失去主副本的常见原因。有端口无响应时退出码为 8。需要 vearchctl 服务器；原版 Vearch 服务器不支持。',
  'Reads its data directories and changes nothing. Shows whether the cluster would accept the server, and which partitions it would delete at the start. Exit code 6 if it cannot start, 11 if it would delete data.':
    '读取其数据目录，不作任何更改。显示集群是否会接受该服务器，以及它启动时会删除哪些分区。无法启动时退出码为 6，会删除数据时为 11。',
  'Prints the name of the profile, which is written next to the log on the machine of the server. Open it with Chrome or an editor. Memory is sampled from allocations, because a full heap snapshot would stop the server for longer than its lease. Requires vearchctl servers; original Vearch servers do not support it.':
    '输出采样文件的文件名，该文件写在服务器所在机器的日志旁，可用 Chrome 或编辑器打开。内存按分配采样，因为完整的堆快照会使服务器停顿超过其租约。需要 vearchctl 服务器；原版 Vearch 服务器不支持。',
  'Assigns a node id if the data directory has none, and shows the address and partitions that the masters return, or why they refuse. The registration has no lease, because a lease without a running server would attract replicas; vearchctl node start takes the lease. LEASE shows the lease of a server that is already running.\n\nWith --role router, only checks whether this machine would be accepted as a router and which address the masters see. Nothing is written.':
    '如果数据目录没有节点编号，则分配一个，并显示 master 返回的地址和分区，或拒绝的原因。该注册没有租约，因为没有服务器运行的租约会引来副本；租约由 vearchctl node start 取得。LEASE 显示已在运行的服务器的租约。\n\n使用 --role router 时，只检查本机能否作为 router 被接受，以及 master 看到的地址。不写入任何内容。',
  'Each server is stopped and started in the background; the next one follows when all partitions of the server are healthy. Servers with the fewest leaders go first. A file stands for every server that was started with it, also with other data directories. --max-unavailable allows several servers to be down at once. Refused if partitions would lose their majority. To restart a server on another machine, use vearchctl node stop ID, if a supervisor there starts it again.\n\nWith --all, restarts masters, partition servers and routers on all machines, one process at a time and only while the cluster is healthy. The plan says what pauses meanwhile. If the command is interrupted, the masters continue; with --exec, the same command does, on any machine.':
    '每台服务器先停止，再在后台启动；其上所有分区恢复健康后才轮到下一台。主副本最少的服务器先重启。一个文件代表所有用它启动的服务器，包括使用其他数据目录的。--max-unavailable 允许同时停止多台。会使分区失去多数派时拒绝。要重启其他机器上的服务器，如果那里有进程管理器会重新启动它，请使用 vearchctl node stop ID。\n\n指定 --all 时，重启所有机器上的 master、分区服务器和 router，每次一个进程，且仅在集群健康时进行。计划会说明期间哪些部分暂停。命令中断后由 master 继续；使用 --exec 时，在任意机器上运行同一命令即可继续。',
  'Without --conf, starts a whole cluster on loopback with its data in ./vearch-data; no etcd is needed. With --ps 3 it has three partition servers, so spaces can have replicas. The additional servers use subdirectories (ps2, ps3) of the data directory and ports that are 10, 20 and so on higher.\n\nOne thread answers all requests of a process. --processes 4 starts four processes, each with a partition server and a router of its own, which use four cores; --processes auto starts one for each core. All routers share the configured port. Partition servers have the directories and ports that --ps gives them. A process that crashes is started again. Searches use all of them if their partitions or replicas are on several servers.\n\nProgress is shown on stderr. When all roles are ready, their addresses are printed on stdout. SIGINT or SIGTERM stops the node cleanly, a second signal immediately. With --detach the roles run in a background process.\n\nA partition server keeps the node id of its data directory; a new server gets the next id. --node-id gives a new server a specific id; lower ids that are still free are skipped. It is refused if the data directory belongs to another node or if the id was ever assigned before, because the old server could come back and vote with the same id. If a server lost its data, start it without --node-id and give it the replicas of the old one with vearchctl node replace.':
    '不使用 --conf 时，在本机回环上启动一个完整的集群，数据位于 ./vearch-data，无需 etcd。使用 --ps 3 时有三台分区服务器，因此空间可以有副本。增加的服务器使用数据目录下的子目录（ps2、ps3），端口依次高 10、20。\n\n每个进程由一个线程应答所有请求。--processes 4 启动四个进程，每个进程各有一台分区服务器和一个 router，因此可用满四个核心；--processes auto 为每个核心启动一个。所有 router 共用配置的端口。分区服务器的目录和端口与 --ps 相同。崩溃的进程会重新启动。分区或副本分布在多台服务器上时，搜索才会用到所有进程。\n\n进度显示在 stderr。所有角色就绪后，在 stdout 输出其地址。SIGINT 或 SIGTERM 使节点正常停止，第二次信号则立即停止。使用 --detach 时角色在后台进程中运行。\n\n分区服务器保留其数据目录中的节点编号；新服务器取下一个编号。--node-id 为新服务器指定编号；较小的空闲编号会被跳过。如果数据目录属于另一节点，或该编号曾被分配，则拒绝，因为旧服务器可能恢复上线并以同一编号投票。如果服务器丢失了数据，请不加 --node-id 启动它，再用 vearchctl node replace 把旧服务器的副本交给它。',
  'RATE: requests per second. P50, P99: half, and 99 % of them, took no longer than this many milliseconds. ERRORS: how many failed. All four cover the last minute.':
    'RATE：每秒请求数。P50、P99：一半和 99 % 的请求不超过此毫秒数。ERRORS：失败的请求数。四者均为最近一分钟的数据。',
  'With a node id, stops that server on any machine. Requires vearchctl servers; original Vearch servers do not support it. Without an id, stops the server on this machine whose data directory is given by --conf or --data-dir, or whose process is given by --pid-file.\n\nThe server first transfers its leaders and finishes running requests. A supervisor may start it again. Refused if partitions would lose their majority or if other roles run in the same process. --drain first moves all replicas to other servers; cordon the server before that, or new replicas may be placed on it.':
    '指定节点编号时，停止任何机器上的该服务器。需要 vearchctl 服务器；原版 Vearch 服务器不支持。不指定时停止本机上的服务器，由 --conf 或 --data-dir 指定其数据目录，或由 --pid-file 指定其进程。\n\n服务器先切换其主副本并完成正在处理的请求。进程管理器可能会重新启动它。会使分区失去多数派，或同一进程中还有其他角色时拒绝。--drain 先把所有副本移到其他服务器；请先隔离该服务器，否则可能又会放置新副本。',
  'Without --to, the placement rules choose the server.': '不指定 --to 时由放置规则选择服务器。',
  'Asks the servers. --data-dir reads data directories on this machine instead, whether the server is running or not. VERDICT doomed: a Vearch server deletes the data at its next start. orphan: no record mentions the partition. extra: no space lists the replica. quarantine: nothing uses the data any more. DATA: the engine. RAFT: entries in the log; a stopped server has one log for all its partitions, on a line without ID. QUARANTINE: copies that are no longer used, see vearchctl partitions quarantine.\n\n--verify checks the files of a stopped server against their checksums (log records, checkpoints and small files), in the directories of --conf or --data-dir. It changes nothing and asks no server. The most recent engine files have no checksums. STATE torn: an unacknowledged write, which the next start removes. Exit code 11 if a file is damaged.':
    '向服务器查询。--data-dir 则读取本机的数据目录，无论服务器是否运行。VERDICT doomed：Vearch 服务器下次启动时会删除这些数据。orphan：没有记录提到该分区。extra：没有空间列出该副本。quarantine：数据已不再使用。DATA：引擎。RAFT：日志中的条目；已停止的服务器的所有分区共用一个日志，显示在没有 ID 的一行。QUARANTINE：不再使用的副本，见 vearchctl partitions quarantine。\n\n--verify 在 --conf 或 --data-dir 的目录中，用校验和检查已停止的服务器的文件（日志记录、检查点和小文件）。不作任何更改，也不查询服务器。最近使用的引擎文件没有校验和。STATE torn：未确认的写入，下次启动时会移除。有文件损坏时退出码为 11。',
  'Reads the metadata and asks the servers, so STATE is what health counts. With --etcd alone or a snapshot file, it can only compare the records. -o wide shows why a partition is not ok.\n\n--live shows documents, size, index and the lag of the slowest replica of each partition; -o wide adds the raft state.\n\n--sources lists every replica with what each source says about it: space record, partition record, raft group and server.':
    '读取元数据并询问服务器，因此 STATE 与 health 的统计一致。只指定 --etcd 或使用快照文件时，只能比较各条记录。-o wide 显示分区不正常的原因。\n\n--live 显示每个分区的文档数、大小、索引和最慢副本的落后量；-o wide 还显示 raft 状态。\n\n--sources 逐个列出副本以及各来源的说法：空间记录、分区记录、raft 组和服务器。',
  'The partition follows from the document _id. If the space is also split into ranges by date, shows one partition for each range.':
    '分区由文档的 _id 决定。如果空间还按日期划分范围，则每个范围各显示一个分区。',
  "The new replica is created first and catches up; if the old one was leader, leadership is transferred; then the old replica is removed. Without --to, the placement rules choose the server.\n\n--rate limits the copy of the partition's files. What the leader still has in its raft log arrives through the log, at full speed; as long as no entries were deleted from it (see ps.raft_truncate_count), that is the whole partition. A copy that is not finished after 10 minutes starts again, so choose a rate that copies the whole partition in less than that.":
    '先创建新副本并等待其跟上；如果旧副本是主副本，则切换主副本；然后移除旧副本。不指定 --to 时由放置规则选择服务器。\n\n--rate 限制分区文件的复制速度。主副本的 raft 日志中仍有的内容会通过日志全速到达；只要日志条目还没有被删除过（见 ps.raft_truncate_count），就是整个分区。10 分钟内未完成的复制会重新开始，因此所选速率应能在此时间内复制整个分区。',
  'Only makes a plan unless --apply or --yes is given. The score before and after is how far the most loaded server is above the average.':
    '除非使用 --apply 或 --yes，否则只制定计划。前后的得分表示负载最高的服务器高出平均值多少。',
  'If the replica is the leader, leadership is transferred first. Refused for the last replica, and if no majority of the remaining replicas is up.':
    '如果该副本是主副本，则先切换主副本。如果是最后一个副本，或其余副本没有多数在线，则拒绝。',
  'ROLE comes from raft; MATCH and LAG are what the leader knows about each replica. VERDICT compares metadata, raft and server.':
    'ROLE 取自 raft；MATCH 和 LAG 是主副本所知的各副本进度。VERDICT 比较元数据、raft 与服务器。',
  'Replicas that left their group, and the segments of damaged logs, go into quarantine instead of being deleted. After ps.quarantine_days they are deleted, except the newest copy of each partition. Requires vearchctl servers; original Vearch servers do not support it.':
    '离开复制组的副本和损坏日志的分段会被隔离，而不是删除。超过 ps.quarantine_days 天后删除，但每个分区保留最新的一份。需要 vearchctl 服务器；原版 Vearch 服务器不支持。',
  'Shows what will be deleted, and asks. Refused for the newest copy of a partition that has no documents elsewhere; to delete even that, add --force last-copy. Requires vearchctl servers; original Vearch servers do not support it.':
    '先显示将删除的内容，再询问确认。如果某个分区在别处没有文档，则拒绝删除其最新的副本；要连它一起删除，请加 --force last-copy。需要 vearchctl 服务器；原版 Vearch 服务器不支持。',
  'Lets the replica that is furthest ahead lead alone. If none is left, the partition begins anew with the newest copy that a server has in quarantine; later writes are not in it. With --empty it begins without documents, so that its space can be written again. The partition then has one replica: add more with vearchctl repair VC103. Requires vearchctl servers; original Vearch servers do not support it.':
    '让进度最新的副本单独担任主副本。如果没有剩余的副本，分区会用服务器隔离区中最新的副本重新开始；之后的写入不在其中。使用 --empty 时从没有文档的状态开始，使其空间可以再次写入。此后该分区只有一个副本：请用 vearchctl repair VC103 添加更多。需要 vearchctl 服务器；原版 Vearch 服务器不支持。',
  'For a partition whose only server has lost a part of its log, because the disk is damaged. Shows which log entries are lost, and asks. All other writes are kept. Of two replicas, the damaged one may return like this as well: the other one has everything. With three or more it is refused, because the server restores its replica from the leader. Requires vearchctl servers; original Vearch servers do not support it.':
    '用于唯一的服务器因磁盘损坏而丢失部分日志的分区。先显示丢失了哪些日志条目，再询问确认。所有其他写入都会保留。只有两个副本时，损坏的副本也可以这样恢复工作：另一个副本拥有全部数据。有三个或更多副本时会被拒绝，因为服务器会从主副本恢复其副本。需要 vearchctl 服务器；原版 Vearch 服务器不支持。',
  'Without --to, chooses the server that leads the fewest partitions. With --from instead of a partition id, transfers all leaders of that server, or --max of them. Requires vearchctl masters; original Vearch masters do not support it.':
    '不指定 --to 时选择主副本最少的服务器。用 --from 代替分区编号时，切换该服务器的所有主副本，或其中 --max 个。需要 vearchctl 的 master；原版 Vearch 的 master 不支持。',
  'Compares the number of documents and the last document id of replicas that have applied the same log entry. VERDICT partly: some replicas could not be compared. Exit code 11 if replicas differ, and 8 if some or all could not be compared.\n\n--deep compares the documents themselves by checksums. Writes may continue; ranges that change are compared again. This reads every document of every replica, so set a long --timeout. Requires vearchctl servers; original Vearch servers do not support it.':
    '对已应用到同一条日志的副本，比较其文档数与最后一个文档编号。VERDICT partly：部分副本无法比较。副本不同时退出码为 11，部分或全部副本无法比较时为 8。\n\n--deep 用校验和比较文档本身。期间可以继续写入；有变化的范围会重新比较。它会读取每个副本的全部文档，请设置较长的 --timeout。需要 vearchctl 服务器；原版 Vearch 服务器不支持。',
  'Refused, without any change, if a record that the plan uses has changed since. You are warned if a server of the plan appeared, disappeared or was cordoned in the meantime. The plan stops at the first step that fails, because later steps depend on it. Continue with vearchctl plan resume, also after --step and --stop-on-error.':
    '如果计划涉及的记录此后已被更改，则拒绝执行，不作任何更改。如果计划中的服务器期间出现、消失或被隔离，则给出警告。某一步失败时计划停止，因为后续步骤依赖于它。用 vearchctl plan resume 继续，使用 --step 和 --stop-on-error 之后也是如此。',
  'Completed steps stay. A running move is reverted if that is still possible. vearchctl plan resume continues the plan later.':
    '已完成的步骤保留。正在进行的移动如果还能撤回则撤回。之后可用 vearchctl plan resume 继续该计划。',
  'Plans are stored on this machine, with the result of each step.': '计划保存在本机，并记录每一步的结果。',
  'Shows health and findings before and after the plan, steps during which a partition has no spare replica, the bytes to copy, and the replicas on each server.':
    '显示执行计划前后的健康状况和问题、分区没有冗余副本的步骤、要复制的字节数，以及各服务器的副本数。',
  'Starts with the first unfinished step. If a step may already have been done, the cluster is checked before the step is repeated.':
    '从第一个未完成的步骤开始。如果某个步骤可能已经执行，则先检查集群，再决定是否重做。',
  'With --json, prints the whole plan; save it to a file to have it reviewed and applied by someone else.':
    '使用 --json 时输出完整的计划；可保存为文件，交由他人审阅和执行。',
  'Repairs only problems with a single safe solution. If you have to decide, it shows what to look at. vearchctl doctor list shows which checks can be repaired.':
    '只修复有唯一安全方案的问题。需要您决定时，会显示应查看的内容。vearchctl doctor list 显示哪些检查可以修复。',
  'Reads the findings from the output of vearchctl doctor --json; delete those that you do not want to repair. Findings that no longer exist, or that need your decision, are skipped with a message.':
    '从 vearchctl doctor --json 的输出中读取问题；可先删去不想修复的。已不存在的问题或需要您决定的问题会跳过并说明。',
  'Same as running vearchctl without a command in a terminal. Type commands without vearchctl in front. They share their connections. Flags given here apply to every command.\n\nTab completes commands, flags, ids and names. Ctrl-C stops the running command, Ctrl-D exits. A line that starts with a space is not saved in the history. Lines from -e, -f or piped input run as a script, which stops at the first error unless it contains set -k. For pipes and variables, run vearchctl cheat.':
    '等同于在终端中不带命令运行 vearchctl。输入命令时前面不写 vearchctl。各命令共用连接。此处给出的选项对每个命令都有效。\n\nTab 补全命令、选项、编号和名称。Ctrl-C 停止正在运行的命令，Ctrl-D 退出。以空格开头的行不保存到历史。来自 -e、-f 或管道输入的行作为脚本执行，在第一个错误处停止，除非其中有 set -k。管道和变量的用法见 vearchctl cheat。',
  'Its client gets an error at once. A write may still take effect, and the error says so. What a server has already begun to search is finished, and the result dropped.':
    '其客户端立即收到错误。写入仍可能生效，错误信息会说明这一点。服务器已开始的搜索会执行完，其结果被丢弃。',
  'The longest come first. A search or a write appears once at the router that received it, and once for each partition that works on it; PART-OF (with -o wide) has the id at the router.':
    '耗时最长的在前。搜索或写入在接收它的 router 上出现一次，并在处理它的每个分区上各出现一次；PART-OF（使用 -o wide）是它在 router 上的编号。',
  'A request is slow from slow_search_time of its space on, 1000 ms by default; vearchctl space config set changes it, and 0 turns the list off. Each router and server keeps its last 200, until it restarts.\n\nPHASES, in ms, at a router: receive (until the whole request was there), partitions (waiting for servers), router (the rest). At a server: queue (until it began), ready (until the replica might answer), work (the rest).':
    '达到其空间的 slow_search_time（默认 1000 毫秒）的请求为慢请求；用 vearchctl space config set 更改，0 表示不记录。每个 router 和服务器保留最近 200 个，直到重启。\n\nPHASES（毫秒），在 router 上：receive（直到收到完整的请求）、partitions（等待服务器）、router（其余）。在服务器上：queue（直到开始）、ready（直到副本可以应答）、work（其余）。',
  'The role has only the privileges that you grant.': '该角色只有您授予的权限。',
  'Privileges add up: ReadOnly and WriteOnly make WriteRead. Users of the role have them at once.':
    '权限会累加：ReadOnly 与 WriteOnly 合为 WriteRead。拥有该角色的用户立即获得这些权限。',
  'The role loses every access to the resources that you name.': '该角色失去对所列资源的全部访问权限。',
  'Asks every router given with --router. SAME: whether the cache equals that of the first router. Caches never need flushing, because routers follow the metadata.':
    '查询 --router 指定的每个 router。SAME：缓存是否与第一个 router 相同。无需刷新缓存，因为 router 会跟随元数据更新。',
  'health and doctor report a router that crashed until it is started again. One that was stopped is not reported.':
    '对于崩溃的 router，health 和 doctor 会一直报告，直到它重新启动。正常停止的 router 不会被报告。',
  'One command per line, as at the prompt of vearchctl repl, with pipes, variables, loops and # comments. A line that ends in | or \\ continues on the next one. Flags given here apply to every line. The exit code is that of the last line that failed.\n\nset -e in the file, or the flag -e, stops at the first line that fails.':
    '每行一个命令，写法同 vearchctl repl 的提示符，支持管道、变量、循环和 # 注释。以 | 或 \\ 结尾的行在下一行继续。此处给出的选项对每一行都有效。退出码为最后一个失败的行的退出码。\n\n文件中的 set -e 或选项 -e 使执行在第一个失败的行处停止。',
  'Settings: engine_cache_size, path, slow_search_time, refresh_interval, enable_id_cache. Settings that you do not name stay.':
    '可用的设置：engine_cache_size、path、slow_search_time、refresh_interval、enable_id_cache。未指定的设置保持不变。',
  'The schema is the same JSON as the body of POST /dbs/DB/spaces: fields, partition_num, replica_num and so on. The name may be left out. It may also be what space show or space schema has printed with -o json or -o yaml, on any cluster; the latter has no numbers of partitions and replicas, and no date ranges.\n\n--check creates nothing. It lists, also for each server, what would make the masters refuse or wait. Exit code 0 if the space can be created, 6 if not. VERDICT out: this server cannot be used.':
    '表结构与 POST /dbs/DB/spaces 请求体的 JSON 相同：fields、partition_num、replica_num 等。名称可以省略。也可以是任一集群上 space show 或 space schema 以 -o json 或 -o yaml 输出的内容；后者不含分区数、副本数和日期范围。\n\n--check 不创建任何内容。它列出会使 master 拒绝或等待的原因，并逐台说明服务器的情况。可以创建时退出码为 0，否则为 6。VERDICT out：不能使用该服务器。',
  'Reads only the metadata, so it also works with --snapshot and --at. ENABLED –: the space is being created.':
    '只读取元数据，因此也可与 --snapshot 和 --at 一起使用。ENABLED –：空间正在创建。',
  'The space keeps its partitions, and the new ones are removed.': '空间保留原有分区，新分区会被删除。',
  'New partitions take over all documents, so the space needs twice its room meanwhile. If the time ends first, the masters go on. space partitions cancel gives the change up.':
    '新分区接管全部文档，因此期间空间需要两倍的磁盘。若超时，master 会继续完成。space partitions cancel 可放弃变更。',
  'The range holds the documents from the end of the range before it up to UNTIL, and gets as many partitions as the others. If a later range has documents of these dates, they move to the new one.':
    '范围包含从上一个范围结束到 UNTIL 之前的文档，分区数与其他范围相同。如果后面的范围中有这些日期的文档，它们会移入新范围。',
  'Replicas are added or removed one at a time for all partitions, and each step waits until it is finished: set a long --timeout.':
    '对所有分区逐个增加或移除副本，每一步都等待完成：请设置较长的 --timeout。',
  'Shows the state of the cluster and below it the servers, partitions, routers or masters, refreshed every 2 s or as set by --watch. If the cluster cannot be reached, the last data stays on the screen with its age. Keys: n, p, o and m (or Tab) switch between them, left and right choose the sort column, r reverses the order, arrows and page keys scroll, Enter shows the details of the marked row, space pauses, ? shows all keys, q quits.\n\nIf the output is not a terminal, or with --output, --columns, --limit, --snapshot or --at, prints the data once, by default as JSON lines. With --watch it repeats and prints a line for each change.\n\nSTATE silent: the server has a lease but does not respond. ghost: partitions list the server, but it is not registered.':
    '显示集群状态，下方为服务器、分区、router 或 master，每 2 秒刷新一次，或按 --watch 设置。无法连接集群时，屏幕保留最后的数据并显示其时间。按键：n、p、o 和 m（或 Tab）在它们之间切换，左右键选择排序列，r 反转次序，方向键与翻页键滚动，Enter 显示所标行的详情，空格暂停，? 显示全部按键，q 退出。\n\n如果输出不是终端，或使用 --output、--columns、--limit、--snapshot 或 --at，则只输出一次数据，默认每行一个 JSON。使用 --watch 时反复查询，每次变化输出一行。\n\nSTATE silent：服务器有租约但无响应。ghost：有分区列出该服务器，但它未注册。',
  'The password is read from a file or asked for, never taken from the command line, where other users could see it.':
    '密码从文件读取或在提示时输入，绝不取自命令行，因为其他用户可能看到。',
  'Run it with the new version, for example from a clone or with npx, while the cluster runs the old one. Nothing is changed. Prints the running versions, what stands in the way of a rolling upgrade, whether the old version can be started again afterwards, and the commands in their order.\n\nREADY: exit code 0. POSSIBLE, with warnings such as a pause in writing: 10. BLOCKED: 11. UNKNOWN, because no server answered: 4.':
    '在集群仍运行旧版本时，用新版本运行此命令，例如从克隆的仓库或用 npx 运行。不做任何更改。输出正在运行的版本、妨碍滚动升级的问题、之后能否重新启动旧版本，以及按顺序排列的命令。\n\nREADY：退出码 0。POSSIBLE，即有警告，例如写入会暂停：10。BLOCKED：11。UNKNOWN，即没有服务器响应：4。',
  'The new password is read from a file or asked for. root can change every password, other users only their own. The old password is the one that the command itself uses; afterwards, pass the new one with --password-file.':
    '新密码从文件读取或在提示时输入。root 可以更改所有密码，其他用户只能更改自己的。旧密码就是本命令登录所用的密码；此后请用 --password-file 提供新密码。',
  'A user has one role. Only a user with the role root can give that role to others.':
    '每个用户有一个角色。只有角色为 root 的用户才能把该角色授予他人。',
  'PASSWORD plain: original Vearch stores the password unencrypted; vearchctl masters store a hash.':
    'PASSWORD plain：原版 Vearch 以明文存储密码；vearchctl 的 master 存储其散列值。',
  'Succeeds when the condition holds for every object selected by --filter, --db and --space, and at least one exists; with --gone, when none exists. Waits for at most --timeout (default 60 s), also while the cluster does not respond.':
    '当 --filter、--db 和 --space 所选的每个对象都满足条件，且至少有一个对象时成功；使用 --gone 时，没有对象即成功。最长等待 --timeout（默认 60 秒），集群无响应时也继续等待。',
  'With --to, the server may be up or down. Without it, the server must be down, and the placement rules choose where its replicas are rebuilt. Partitions without a majority of their replicas up are listed and left. At the end the failure record of the server is deleted.':
    '使用 --to 时，该服务器可以在线，也可以已下线。不使用时，该服务器必须已下线，由放置规则决定在何处重建其副本。多数副本不在线的分区会列出，保持不变。最后删除该服务器的故障记录。',
  'Events come from the metadata, from the logs of vearchctl servers (raft role changes, logged at level info) and from plans applied on this machine. Each event is one line, or one JSON object with --json or if the output is not a terminal. Runs until interrupted or for --timeout.\n\nAfter a lost connection no event is missing. If etcd has already compacted that part of the history, an event of kind history says so. Events from before the command started have no time, because etcd does not store it; so a period begins at the last change that is known to be older. For a bundle of vearchctl debug capture, lists the events in the bundle.':
    '事件来自元数据、vearchctl 服务器的日志（raft 角色变化，以 info 级别记录）以及在本机执行的计划。每个事件一行；使用 --json 或输出不是终端时，每个事件一个 JSON 对象。运行到被中断或达到 --timeout 为止。\n\n连接中断后不会遗漏事件。如果 etcd 已压缩这段历史，会以 history 类事件说明。命令启动之前的事件没有时间，因为 etcd 不保存时间。对于 vearchctl debug capture 的诊断包，则列出其中的事件。指定时间段时，从已知早于该时间段的最后一次更改开始。',
}
