/** The list of tasks, rolling restarts and balancing. */
export const routineChinese = {
  'Everything that runs in the cluster.': '集群中正在运行的所有任务。',
  'List everything that runs in the cluster, with its progress.': '列出集群中正在运行的所有任务及其进度。',
  'Moves of replicas, splits, backups, restores, index builds, plans and a rolling restart, whichever machine started them.':
    '副本迁移、分区拆分、备份、恢复、索引构建、计划和滚动重启，无论由哪台机器发起。',
  'Cancel a task that runs in the cluster.': '取消集群中正在运行的任务。',
  'The command does not wait: the task is listed until it has ended. One that is nearly complete may still complete.':
    '此命令不会等待：任务在结束前仍会列出。即将完成的任务仍可能完成。',
  'task id, from vearchctl tasks list': '任务 id，来自 vearchctl tasks list',
  'no task {} is running': '没有正在运行的任务 {0}',
  'the build of an index ends only if the index is dropped': '只有删除索引才能终止其构建',
  'its masters keep no records of the work that runs': '其 master 不记录正在运行的工作',
  'see the plans of this machine with vearchctl plan list': '用 vearchctl plan list 查看本机的计划',
  'other machines may not have seen this plan: {}': '其他机器可能没有看到此计划：{0}',
  'Restart partition servers of this machine, or restart or upgrade the whole cluster.':
    '重启本机的分区服务器，或重启、升级整个集群。',
  'restart every process of the cluster': '重启集群的所有进程',
  'restart only the processes of other versions, which must return with that of this command':
    '只重启其他版本的进程，它们必须以本命令的版本重新启动',
  'shell command that restarts a process, with {host}, {role} and {name} filled in':
    '用于重启一个进程的 shell 命令，其中 {host}、{role} 和 {name} 会被替换',
  'give either servers or --all': '请指定服务器或 --all，二者取其一',
  'the check of the upgrade ends with {}': '升级检查的结果为 {0}',
  '{at}/{of} restarting {name}': '{at}/{of} 正在重启 {name}',
  'waiting for {name} to restart; if it does not, see its log and vearchctl doctor. If it has logged node.restart.refused, correct the cause and run this command again':
    '正在等待 {name} 重新启动；若未启动，请查看其日志和 vearchctl doctor。如果日志中有 node.restart.refused，请排除原因后再次运行此命令',
  'waiting for {name}, which still runs an earlier version; if this lasts, install the package on {host}':
    '正在等待 {name}，它仍在运行较早版本；如果持续如此，请在 {host} 上安装软件包',
  'waiting for another node stop or node restart': '正在等待另一个 node stop 或 node restart',
  'a rolling restart is about to stop node {}; vearchctl tasks cancel restart ends it':
    '滚动重启即将停止节点 {0}；vearchctl tasks cancel restart 可将其结束',
  'waiting until the cluster is healthy': '正在等待集群恢复健康',
  'waiting for {task}, which the restart of a master would interrupt': '正在等待 {task}，重启 master 会使其中断',
  'another restart is unfinished: {}': '另一次重启尚未完成：{0}',
  'name a command that does it: {}': '请指定执行重启的命令：{0}',
  '{} runs an earlier version, which cannot restart itself': '{0} 运行的是较早版本，无法自行重启',
  '{} runs without systemd or --detach, so nothing may start it again':
    '{0} 既不由 systemd 管理，也未使用 --detach，可能不会被再次启动',
  'the restart is unfinished, and no further process is stopped': '重启尚未完成，不会再停止其他进程',
  'the restart is unfinished, and {} was stopped, but its work on other machines may still be running: let that end before you continue, or two processes may be down at once':
    '重启尚未完成，{0} 已被终止，但它在其他机器上的操作可能仍在进行：请等其结束后再继续，否则可能有两个进程同时停止',
  '--exec needs a command': '--exec 需要一条命令',
  'to continue, run the same command on any machine; to give up: vearchctl tasks cancel restart':
    '要继续，请在任意机器上运行同一命令；要放弃：vearchctl tasks cancel restart',
  'this command has stopped, but the masters continue the restart': '此命令已停止，但 master 会继续此次重启',
  'to follow it, run the same command on any machine; to stop it: vearchctl tasks cancel restart':
    '要跟踪进度，请在任意机器上运行同一命令；要停止：vearchctl tasks cancel restart',
  'for the plans of this machine: vearchctl plan list. For one of another machine: vearchctl tasks list, or run its command again, which plans what is left':
    '本机的计划：vearchctl plan list。其他机器的计划：vearchctl tasks list，或再次运行其命令，它会为剩余的工作制定计划',
  'a master runs an earlier version, which cannot do this': '有 master 运行的是较早版本，不支持此操作',
  'another command has ended the restart': '另一个命令已结束此次重启',
  '{} has started with version {}, not {}': '{0} 以版本 {1} 启动，而不是 {2}',
  'install the package on {}, and run this command again': '请在 {0} 上安装软件包，然后再次运行此命令',
  '{} was left out, because it no longer runs': '{0} 已不在运行，因此被跳过',
  '{} has ended with {}': '{0} 以 {1} 结束',
  'remove the cause, and run this command again': '请排除原因，然后再次运行此命令',
  'the order and the progress of a rolling restart': '滚动重启的顺序和进度',
  'plan {id} is being applied; written under a lease of its command': '计划 {id} 正在执行；在其命令的租约下写入',
  'what a master has done or cannot do, for doctor and the metrics':
    'master 已做或无法完成的事，供 doctor 和监控指标使用',
  'a full disk ended the grace period of {desc} at {at}': '磁盘已满，{desc} 的保留期已于 {at} 提前结束',
  'a grace period was cut short': '保留期被提前结束',
  'A deleted space or date range was purged to make room, and can no longer be undeleted; nor can those that were deleted before it from that disk. Add disks or move partitions away. The finding stays until the grace period would have ended.':
    '为了腾出空间，一个已删除的表空间或日期范围已被彻底清除，无法再撤销删除；该磁盘上更早删除的也是如此。请增加磁盘或迁走分区。此问题会保留到原定的保留期结束。',
  'at {at}, masters could not even out the load: {desc}': '在 {at}，master 无法均衡负载：{desc}',
  'balancing cannot go on': '均衡无法继续',
  'Leaders or replicas are uneven, and the masters have made no step for twelve times auto_balance_time, an hour by default. Remove the cause, or balance by hand.':
    'leader 或副本分布不均，而 master 在 auto_balance_time 的十二倍时间内（默认一小时）没有任何进展。请排除原因，或手动均衡。',
  'a change of indexes that is under way, or that the masters are reverting': '正在进行或正由 master 撤回的索引变更',
  'when an operator last transferred a leader; masters do not balance for a day after that':
    '运维人员上次转移主副本的时间；此后一天内 master 不做均衡',
  'rolling restart is unfinished': '滚动重启尚未完成',
  'the rolling restart has been at step {at} of {of}[ ({name})] since {since}':
    '滚动重启自 {since} 起停留在第 {at} 步[（{name}）]，共 {of} 步',
  'A rolling restart has made no step for a quarter of an hour: it waits for a process or for health, was refused a step, or has lost its command with --exec. Masters do not balance meanwhile. Run the command again to see why, or give it up with `vearchctl tasks cancel restart`.':
    '滚动重启已有一刻钟没有进展：它正在等待某个进程或集群恢复健康，某一步被拒绝，或带 --exec 的命令已中断。在此期间 master 不做均衡。请再次运行该命令以查看原因，或用 `vearchctl tasks cancel restart` 放弃。',
  'what masters even out by themselves: off; leaders; replicas, which is leaders and the numbers of replicas; or disk, which is leaders and the shares of the disks that replicas take':
    'master 自动均衡的对象：off 关闭；leaders 主副本；replicas 主副本和副本数量；disk 主副本和副本占用的磁盘比例',
  'seconds without a fault or a change before masters balance; a tenth of it passes between two transfers of leaders':
    '没有故障和变更多少秒后 master 开始均衡；两次主副本转移之间间隔其十分之一',
  'one of off, leaders, replicas, disk': 'off、leaders、replicas、disk 之一',
  'an integer from 1 to 86400': '1 到 86400 之间的整数',
}
