/** Authentication, encryption and recovery of the etcd that masters run; credentials of other services. */
export const etcdSecurityChinese = {
  'Turn on authentication and encryption in the etcd that masters run.': '为 master 运行的 etcd 开启认证和加密。',
  'Upgrade all nodes first. With [tls], the members are restarted one after the other, and then use TLS. Unless skip_auth is true, etcd then asks for the user root with the signkey. Nodes keep running, and follow by themselves. After an interruption, run it again.':
    '请先升级所有节点。设置了 [tls] 时，各成员依次重启，之后使用 TLS。除非 skip_auth 为 true，etcd 随后要求以用户 root 和 signkey 登录。节点继续运行并自动适应。若被中断，请再次运行。',
  'turn both off, before a downgrade or the removal of [tls]': '关闭两者，用于降级或删除 [tls] 之前',
  'Go on with the etcd of one master, after most masters have lost their data.':
    '多数 master 丢失数据后，用其中一个 master 的 etcd 继续运行。',
  'Stop all masters, and run this on the machine of one that has its data, with its configuration file. Start that master, and then the others with empty data directories. Partition servers and routers can keep running. Changes that had not reached this master are lost: run doctor afterwards.':
    '停止所有 master，在仍有数据的那台机器上用它的配置文件运行本命令。启动该 master，再以空的数据目录启动其他 master。分区服务器和 router 可以继续运行。尚未到达该 master 的更改会丢失：之后请运行 doctor。',
  'there is no data of etcd in {}': '{0} 中没有 etcd 的数据',
  'the etcd of master {} is running': 'master {0} 的 etcd 正在运行',
  'stop all masters first; if a majority of them has its data, start those instead':
    '请先停止所有 master；若多数 master 仍有数据，请改为启动它们',
  'the etcd of this master uses TLS, but the file has no [tls]': '此 master 的 etcd 使用 TLS，但文件中没有 [tls]',
  'put [tls] back; before you remove it, run vearchctl master etcd secure --undo':
    '请恢复 [tls]；删除它之前，先运行 vearchctl master etcd secure --undo',
  "the etcd at {} is another cluster than this master's": '{0} 上的 etcd 与本 master 的不是同一个集群',
  'masters that were added while no other one ran have begun an empty etcd. Stop them, move their etcd data away, and start them while a master with the metadata runs':
    '在没有其他 master 运行时加入的 master 新建了一个空的 etcd。请停止它们，移走其 etcd 数据，并在持有元数据的 master 运行时再启动它们',
  'the other masters would refuse the certificate {}': '其他 master 会拒绝证书 {0}',
  'issue it with the extended key usages serverAuth and clientAuth':
    '签发时请带上扩展密钥用途 serverAuth 和 clientAuth',
  'this is only for an etcd that the masters run, and needs their configuration file':
    '此命令只适用于 master 运行的 etcd，并且需要它们的配置文件',
  'for embedded metadata, first run vearchctl master etcd migrate':
    '对于内嵌元数据，请先运行 vearchctl master etcd migrate',
  'nodes always log in to etcd': '节点总是登录 etcd',
  'first remove support_etcd_auth from all files, and restart all nodes':
    '请先从所有文件中删除 support_etcd_auth，并重启所有节点',
  'nodes refuse metadata without TLS': '节点拒绝不使用 TLS 的元数据',
  'first remove tls.metadata from all files, and restart all nodes':
    '请先从所有文件中删除 tls.metadata，并重启所有节点',
  'the running servers do not accept the signkey of the configuration': '正在运行的服务器不接受配置中的 signkey',
  'to change the signkey, first add the new one as second_signkey, and restart with that':
    '要更换 signkey，请先把新的写为 second_signkey 并重启',
  'versions differ, and nodes of an earlier one may not reach etcd any more':
    '版本不一致，旧版本的节点可能无法再访问 etcd',
  'etcd asks for no login, because of skip_auth or an empty signkey': '由于 skip_auth 或 signkey 为空，etcd 不要求登录',
  '{}; etcd now asks for no login: finish with the same command, or close it again with vearchctl master etcd secure':
    '{0}；etcd 现在不要求登录：请再次运行同一命令以完成，或用 vearchctl master etcd secure 重新开启保护',
  'etcd member {} does not respond': 'etcd 成员 {0} 没有响应',
  'etcd member {} does not answer with {}//, and was taken back': 'etcd 成员 {0} 没有通过 {1}// 响应，已撤回更改',
  'its master needs this version, [tls], and a certificate for its address; its log has the reason':
    '它的 master 需要此版本、[tls] 以及与其地址相符的证书；原因见其日志',
  'its nodes neither log in to etcd by themselves nor use TLS with it': '它的节点既不会自动登录 etcd，也不对其使用 TLS',
  'create a user with etcdctl, and set support_etcd_auth': '请用 etcdctl 创建用户，并设置 support_etcd_auth',
  'the etcd of the masters is open': 'master 的 etcd 未受保护',
  'A new cluster turns on the authentication of its etcd, and with [tls] its encryption. One that was created earlier stays as it was. Upgrade all nodes, then run vearchctl master etcd secure, which stops none of them.':
    '新集群会为其 etcd 开启认证，设置了 [tls] 时还会开启加密。较早创建的集群保持原样。请升级所有节点，然后运行 vearchctl master etcd secure，它不会停止任何节点。',
  'etcd asks for no login: anyone who reaches it reads the hashes of passwords and changes records':
    'etcd 不要求登录：任何能访问它的人都可以读取密码散列并修改记录',
  '[tls] is set, but etcd does not use it: records and the signkey travel as plain text':
    '已设置 [tls]，但 etcd 没有使用它：记录和 signkey 以明文传输',
  'true: nodes and commands refuse an etcd of masters that does not use TLS; false: they use TLS if it does':
    'true：节点和命令拒绝不使用 TLS 的 master 的 etcd；false：它使用 TLS 时才使用 TLS',
  'HTTP headers that are sent with the traces, such as the key of a service':
    '随追踪数据发送的 HTTP 头，例如某项服务的密钥',
  'a list of headers such as "Authorization: Bearer TOKEN"': 'HTTP 头的列表，例如 "Authorization: Bearer TOKEN"',
  'name the bucket in the host, as for the large providers': '把存储桶名称放在主机名中，与大型服务商相同',
}
