/** The words of the page in English and Chinese. The English text is the key, so a missing translation does not compile. */

const chinese = {
  Cluster: '集群',
  Data: '数据',
  Requests: '请求',
  'Skip to the content': '跳到内容',
  Main: '主导航',
  'Switch between light and dark': '切换浅色和深色',
  'Sign in': '登录',
  'Sign out': '退出',
  User: '用户',
  Password: '密码',
  'This cluster asks for an account. The first one is root, whose password is the signkey of the configuration.':
    '此集群需要账号。最初的账号是 root，其密码是配置中的 signkey。',
  'The cluster no longer accepts the account {name}. Its password may have changed, or it has expired or was deleted.':
    '集群不再接受账号 {name}。其密码可能已更改，或账号已过期或被删除。',
  'This was the state at {time}. There is no newer one: {reason}': '以下是 {time} 的状态，没有更新的状态：{reason}',
  'The router cannot read the metadata. Check that the masters run.':
    'router 无法读取元数据。请检查 master 是否在运行。',
  'the router does not answer': 'router 没有响应',

  'All is well': '一切正常',
  'It works, but not everything is well': '可以工作，但并非一切正常',
  'Some data cannot be written or read': '部分数据无法写入或读取',
  'The state is not known': '状态未知',
  'Looking at the cluster…': '正在查看集群…',
  Documents: '文档',
  Partitions: '分区',
  Servers: '服务器',
  'Your spaces in {cluster}': '你在 {cluster} 中的表空间',
  'Requests per second': '每秒请求数',
  '{count} of {of} writable': '{count}/{of} 可写',
  '{count} of {of} up': '{count}/{of} 在线',
  'and {count} more': '另有 {count} 项',
  'at least {count}': '至少 {count}',
  'Server {id}': '服务器 {id}',
  up: '在线',
  damaged: '文件被删除',
  leased: '有租约',
  silent: '无响应',
  impostor: '地址被占用',
  stopped: '已停止',
  failed: '下线',
  ghost: '未注册',
  cordoned: '不接收新副本',
  disk: '磁盘',
  memory: '内存',
  '{leaders} leader(s), {others} other replica(s), {faults} with a fault':
    '{leaders} 个主副本，{others} 个其他副本，{faults} 个有故障',
  leader: '主副本',
  follower: '从副本',
  behind: '落后',
  fault: '故障',
  unknown: '未知',
  'Replicas of each server': '各服务器上的副本',
  'A square is a replica. It lights up when its partition is written.': '每个方块是一个副本。分区写入时方块会亮起。',
  'Find partition': '查找分区',
  'There is no partition {id}.': '没有分区 {id}。',
  'Partition {id}': '分区 {id}',
  'of {space}': '属于 {space}',
  '{count} document(s)': '{count} 个文档',
  'server {id}: {mark}': '服务器 {id}：{mark}',
  '{lag} log entries behind': '落后 {lag} 条日志',
  'What the doctor says': '诊断结果',
  'Nothing is wrong.': '没有发现问题。',
  critical: '严重',
  warning: '警告',
  note: '提示',
  Copy: '复制',
  Copied: '已复制',
  'Changes under way': '正在进行的变更',
  'There are none.': '没有。',
  'Partition {id} of {space} moves from server {from} to server {to}':
    '{space} 的分区 {id} 正从服务器 {from} 迁移到服务器 {to}',
  'Partition {id} of {space} gets a replica on server {to}': '{space} 的分区 {id} 正在服务器 {to} 上增加副本',
  'Partition {id} of {space} leaves server {from}': '{space} 的分区 {id} 正在离开服务器 {from}',
  'The partitions of {space} are being changed': '{space} 的分区正在变更',
  'step: {step}': '步骤：{step}',
  Masters: 'Master',
  Routers: 'Router',
  'no answer': '没有响应',

  Spaces: '空间',
  'If the role of your account is confined, other spaces are hidden from it.':
    '如果您账号的角色仅限于部分空间，则看不到其他空间。',
  'Try again': '重试',
  'This space has faults, so its counts and its map may lack documents.':
    '此空间有故障，因此计数和地图可能缺少部分文档。',
  'The spaces and their counts may be out of date: {reason}': '空间及其计数可能已过时：{reason}',
  'The list of spaces and the sizes are missing: {reason}': '缺少空间列表和大小：{reason}',
  'The list of spaces needs a master, ResourceDB and ResourceSpace. A space that you name needs only ResourceDocument.':
    '空间列表需要 master 以及权限 ResourceDB 和 ResourceSpace。按名称打开空间只需要 ResourceDocument。',
  Open: '打开',
  'Find a space': '查找空间',
  'Search a space': '搜索空间',
  'There is no space {name}': '空间 {name} 不存在',
  'There are no spaces yet. This makes one with documents from a file:': '还没有空间。以下命令用文件中的文档创建一个：',
  '{docs} document(s), {partitions} partition(s)': '{docs} 个文档，{partitions} 个分区',
  Search: '搜索',
  Schema: '结构',
  Field: '字段',
  Type: '类型',
  Index: '索引',
  Fields: '字段',
  Metric: '度量',
  Analyser: '分析器',
  Size: '大小',
  Partition: '分区',
  Replicas: '副本数',
  'In the vector index': '已建向量索引',
  'On disk, one replica': '磁盘占用（单副本）',
  '{count} dimension(s)': '{count} 维',
  '{bytes} a vector': '每个向量 {bytes}',
  'Your account may not read this: {reason}': '您的账号无权读取：{reason}',
  'The role of your account lacks the privilege {resource}.': '您账号的角色缺少权限 {resource}。',
  'The role of your account lacks the right to write {resource}.': '您账号的角色缺少 {resource} 的写权限。',
  'The role of your account is confined to some spaces, and this is about the whole cluster.':
    '您账号的角色仅限于部分空间，而此内容涉及整个集群。',
  'The role of your account is confined to {places}.': '您账号的角色仅限于 {places}。',
  'The user name or the password is wrong.': '用户名或密码错误。',
  'This is the signkey, but root has the one of the first start, or a password that was set since.':
    '这是 signkey，但 root 的密码是首次启动时的 signkey，或之后设置的密码。',
  'That did not work: {reason}': '操作失败：{reason}',
  'This part of the address is not valid here, and is not applied: {part}': '地址中的这一部分在此无效，未生效：{part}',
  'The address names "{name}", but the space has no such field for this view.':
    '地址中指定了 "{name}"，但此空间没有可用于此视图的该字段。',
  'The filter on {names} is not applied: the space has no indexed field of that name and type.':
    '针对 {names} 的过滤条件未生效：此空间没有该名称和类型的索引字段。',
  'The vector or text of this search was too long for a link. Paste it into the box.':
    '此搜索的向量或文本太长，无法放入链接。请将其粘贴到搜索框中。',
  'Remove from the address': '从地址中移除',
  'There is no view "{name}". Choose one above.': '没有视图 "{name}"。请在上方选择一个。',
  Filters: '过滤条件',
  'Add a filter': '添加过滤条件',
  'Remove this filter': '删除此过滤条件',
  'This filter is not applied: type true or false.': '此过滤条件未生效：请输入 true 或 false。',
  'This filter is not applied: type a number, such as 1200 or -0.5.':
    '此过滤条件未生效：请输入数字，例如 1200 或 -0.5。',
  Operator: '运算符',
  Value: '值',
  'This space has no indexed fields to filter by.': '此空间没有可用于过滤的索引字段。',
  'all of them': '全部满足',
  'any of them': '任一满足',
  Combine: '组合方式',
  'one or more, with commas': '一个或多个，用英文逗号分隔',
  'Reading the documents…': '正在读取文档…',
  'No documents match.': '没有匹配的文档。',
  'Show more': '显示更多',
  '{count} document(s) shown': '已显示 {count} 个文档',
  'model {name}': '模型 {name}',
  'Find similar': '查找相似文档',
  'To change or delete documents, use the command line:': '修改或删除文档请使用命令行：',

  'Another document': '换一个文档',
  'Words, or a question': '输入关键词或问题',
  'Words to look for': '输入关键词',
  'Id, or vector [0.1, …]': '文档 id，或向量 [0.1, …]',
  'Search by': '搜索方式',
  both: '两者',
  words: '关键词',
  meaning: '语义',
  vector: '向量',
  score: '得分',
  distance: '距离',
  more: '展开',
  less: '收起',
  'To search by meaning, open the page with this command, which runs the model for your queries:':
    '要按语义搜索，请用以下命令打开页面，它会用模型计算查询的向量：',
  'Filters and settings': '过滤和设置',
  'Similar to': '与此文档相似',
  Remove: '移除',
  Hits: '结果数',
  'The first documents': '最前面的文档',
  '{count} hit(s) in {ms} ms': '{count} 个结果，用时 {ms} ms',
  '{found} of the {of} that an exact search finds in {ms} ms': '找到精确搜索（{ms} ms）{of} 个结果中的 {found} 个',
  'The exact search failed, so there is no comparison.': '精确搜索失败，因此无法比较。',
  'Hits may be missing: {count} partition(s) did not answer.': '结果可能不全：{count} 个分区没有响应。',
  '(empty)': '（空）',
  'Counts are of all documents.': '计数基于所有文档。',
  'Counts are of all documents with these words.': '计数基于包含这些词的所有文档。',
  'Counts are of the documents that match the other filters.': '计数基于满足其他过滤条件的文档。',
  'Counts are of the documents with these words that match the other filters.':
    '计数基于包含这些词且满足其他过滤条件的文档。',
  'Counts are of the best {count} hits.': '计数基于前 {count} 个结果。',
  'Copy as code': '复制为代码',
  'Edit the request': '编辑请求',
  'The command searches with the effort of the index, {effort}.': '此命令使用索引自身的搜索强度 {effort}。',
  'This space has no vector field.': '此空间没有向量字段。',
  'The document "{id}" does not exist.': '文档 "{id}" 不存在。',
  'This space has no documents yet.': '此空间还没有文档。',
  'Vector field': '向量字段',
  'Effort ({name})': '搜索强度（{name}）',
  missed: '未找到',
  'How effort pays off': '强度的效果',
  'Measures {count} random documents at each effort: how long a search takes, and how many of the true neighbours it finds.':
    '以各种强度搜索 {count} 个随机文档：测量搜索用时，以及找到多少真实邻居。',
  Measure: '测量',
  'Measuring…': '正在测量…',
  'true neighbours found': '找到的真实邻居',
  'time of a search': '搜索用时',
  'None of the random documents has this vector.': '随机选取的文档都没有此向量。',
  Map: '地图',
  'The code of the map was not loaded. Reload the page.': '地图的代码未能加载。请重新加载页面。',
  'Colour by': '着色字段',
  'Laying out the vectors…': '正在布局向量…',
  '{count} random document(s). Near ones are similar; the axes mean nothing.':
    '{count} 个随机文档。相近的点彼此相似；坐标轴没有含义。',
  'They are chosen among only {count} of the {of} documents: the oldest of their partitions.':
    '它们仅从 {of} 个文档中的 {count} 个里选出，即各自分区中最早写入的文档。',
  'A map of {count} document(s)': '{count} 个文档的地图',
  'Arrow keys go from point to point. Enter finds similar documents.':
    '用方向键在各点之间移动，按 Enter 查找相似文档。',
  'Running now': '正在运行',
  'None at the moment.': '目前没有。',
  'Slow ones': '慢请求',
  'None was slow.': '没有慢请求。',
  'The requests of these nodes are missing, because they did not answer:': '以下节点没有响应，因此缺少它们的请求：',
  Request: '请求',
  Space: '空间',
  Where: '位置',
  'Time spent': '各阶段用时',
  Since: '开始时间',
  'The vector of {id}': '{id} 的向量',

  REST: 'REST',
  'Try a request': '试用请求',
  Examples: '示例',
  Databases: '数据库',
  Health: '健康状况',
  'All routes': '所有路由',
  'Count and facets': '计数和分面',
  Method: '方法',
  Path: '路径',
  Body: '请求体',
  Send: '发送',
  'Begin the path with a slash, as in /dbs.': '路径请以斜杠开头，例如 /dbs。',
  Answer: '响应',
  'Copy as curl': '复制为 curl',
  'Send a request, or choose an example.': '请发送请求，或选择一个示例。',
  'This page sends only requests that read: GET, and POST to /document/search, query, count and scroll.':
    '此页面只发送读请求：GET，以及对 /document/search、query、count 和 scroll 的 POST。',
} as const

export type Word = keyof typeof chinese
export type Language = 'en' | 'zh'

let language: Language = stored() ?? (navigator.language.startsWith('zh') ? 'zh' : 'en')

export function currentLanguage(): Language {
  return language
}

export function chooseLanguage(chosen: Language): void {
  language = chosen
  localStorage.setItem('language', chosen)
}

/** Shows a text in the chosen language, with its values. `(s)` is the plural of the value before it. */
export function t(word: Word, values: Readonly<Record<string, string | number>> = {}): string {
  const text: string = language === 'zh' ? chinese[word] : word
  const counted = text.replace(
    /\{(\w+)\}([^{]*)\(s\)/g,
    (_, name: string, noun: string) => `{${name}}${noun}${String(values[name]) === '1' ? '' : 's'}`,
  )
  return counted.replace(/\{(\w+)\}/g, (_, name: string) => String(values[name] ?? ''))
}

/** With separators, and with no more digits than anybody reads. */
export function number(value: number): string {
  const digits = Math.abs(value) < 100 ? {maximumSignificantDigits: 3} : {maximumFractionDigits: 0}
  return value.toLocaleString(language === 'zh' ? 'zh-CN' : 'en', digits)
}

/** Puts "at least" before a sum if some of its parts may be unknown. */
export function total(count: string, isPartial: boolean): string {
  return isPartial ? t('at least {count}', {count}) : count
}

export function bytes(count: number): string {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, count)) / 10))
  return `${number(count / 1024 ** power)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`
}

function stored(): Language | null {
  const known = localStorage.getItem('language')
  return known === 'en' || known === 'zh' ? known : null
}
