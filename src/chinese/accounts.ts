/** What commands say of confined roles, their limits, and API keys. */
export const accountsChinese = {
  'Confine a custom role to databases and spaces, or change its limits.':
    '把自定义角色限定在指定的数据库和表空间内，或更改其限额。',
  '--confine replaces the list that the role has. What you do not name stays as it is.':
    '--confine 会替换角色现有的列表。未指定的设置保持不变。',
  'the only databases and spaces of the role, as DB or DB/SPACE; * for all':
    '角色仅能访问的数据库和表空间，写作 DB 或 DB/SPACE；* 表示全部',
  'read requests per second for all accounts of the role; 0 for no limit':
    '该角色所有账户合计的每秒读请求数；0 表示不限',
  'write requests per second for all accounts of the role; 0 for no limit':
    '该角色所有账户合计的每秒写请求数；0 表示不限',
  'size on disk of the spaces that the role is confined to; 0 for no limit':
    '角色所限定的表空间可占用的磁盘大小；0 表示不限',
  'name what to change: --confine, --reads, --writes or --storage':
    '请指定要更改的内容：--confine、--reads、--writes 或 --storage',
  'Create an API key with a role.': '创建具有某个角色的 API 密钥。',
  'The key is shown only now. Send it as a bearer token, or as the password of this name. user list shows its expiry and last use, and user delete revokes it.':
    '密钥只显示这一次。请把它作为 Bearer 令牌发送，或作为该名称的密码使用。user list 显示其到期时间和最近使用时间，user delete 将其吊销。',
  'name of the new key': '新密钥的名称',
  'role of the key; see vearchctl role list': '密钥的角色；参见 vearchctl role list',
  'how long the key works; forever by default': '密钥的有效期；默认永久有效',
  'the key reads and writes only documents with FIELD=VALUE': '密钥只能读写满足 FIELD=VALUE 的文档',
  'it has no API keys, and would ignore what a role is confined and limited to':
    '它没有 API 密钥，并且会忽略角色的限定范围和限额',
  'give each team a cluster of its own': '请为每个团队使用单独的集群',
  'the API key {name} is in use, and its last day is {day}': 'API 密钥 {name} 正在使用，其有效期的最后一天是 {day}',
  'the API key {name} was in use, and expired on {day}': 'API 密钥 {name} 曾在使用，已于 {day} 过期',
  'the spaces of role {name} take {used} of its limit of storage': '角色 {name} 的表空间已占用其存储限额的 {used}',
  'the storage of a role is nearly used up': '角色的存储限额即将用尽',
  'At its limit, the upserts, updates, restores and undeletions of a role are refused. Delete spaces or documents, or raise the limit with vearchctl role set. Deleted documents count until their segments are merged, which POST /index/forcemerge does at once.':
    '达到限额后，该角色的写入、更新、恢复和撤销删除都会被拒绝。请删除表空间或文档，或用 vearchctl role set 提高限额。已删除的文档在其所在的段合并之前仍被计入；POST /index/forcemerge 可立即合并。',
  'an API key that is in use expires': '正在使用的 API 密钥即将或已经到期',
  'The key was used in the last seven days, and expires in the next seven or has expired. Create another one with vearchctl user create-key, give it to the program, and delete the old one.':
    '该密钥在过去七天内被使用过，并将在七天内到期或已经到期。请用 vearchctl user create-key 创建新密钥并交给程序，然后删除旧密钥。',
}
