/** Texts in, search out: chunks, models and the search for words. */
export const textChinese = {
  'no row at the beginning of {} can be imported; the first: {}': '{0} 开头的行都无法导入；第一行：{1}',
  'the space embeds {} with {} ({})': '该空间用 {1}（{2}）为 {0} 生成向量',
  'vectors of two models cannot be compared: import into another space, or drop the vector field first':
    '两个模型的向量无法比较：请导入另一个空间，或先删除该向量字段',
  '--model and --embed-url need --embed FIELD': '--model 和 --embed-url 需要 --embed FIELD',
  '--embed: there is no text field {}': '--embed：没有文本字段 {0}',
  'the text fields are {}': '文本字段有 {0}',
  '--embed needs the name {} for its vectors, and another field has it':
    '--embed 的向量需要使用名称 {0}，但另一个字段已使用该名称',
  '--embed-url needs --model NAME': '--embed-url 需要 --model NAME',
  'texts that are longer than the model reads, so that only their beginning has a vector: {}':
    '超过模型可读长度、因而只有开头部分生成了向量的文本：{0}',
  'documents without a text, and so without a vector: {}': '没有文本、因而没有向量的文档：{0}',
  '{} gave a vector of {} numbers, and the field has {} dimensions': '{0} 给出的向量有 {1} 个数，而字段是 {2} 维',
  'it is not the model that the space was made with': '它不是创建该空间时使用的模型',
  '{} gave a vector that is zero or not finite': '{0} 给出的向量为零或含有非有限的数',
  'the address of an endpoint begins with http:// or https://, and has no account and no parameters':
    '端点地址以 http:// 或 https:// 开头，且不含账号和参数',
  'example: {}, with the key in OPENAI_API_KEY': '示例：{0}，密钥放在 OPENAI_API_KEY 中',
  '{} does not answer: {}': '{0} 无响应：{1}',
  '{} answered with status {}: {}': '{0} 返回状态 {1}：{2}',
  'trying again: {}': '正在重试：{0}',
  'no key was sent; to send one to this address, set OPENAI_API_KEY and OPENAI_BASE_URL={}':
    '未发送密钥；要向此地址发送密钥，请设置 OPENAI_API_KEY 和 OPENAI_BASE_URL={0}',
  'once the endpoint works, the import of a table goes on with --resume': '端点恢复后，可用 --resume 继续导入表格',
  'check OPENAI_API_KEY': '请检查 OPENAI_API_KEY',
  '{} did not answer with one vector for each text': '{0} 没有为每段文本返回一个向量',
  'loading {}, which is downloaded the first time': '正在加载 {0}，首次使用时需要下载',
  'cannot load the model {}: {}': '无法加载模型 {0}：{1}',
  'a local model is a folder, or a name on huggingface.co, with onnx/model.onnx; for the model of an endpoint, add --embed-url':
    '本地模型是一个目录或 huggingface.co 上的名称，其中须有 onnx/model.onnx；要使用端点上的模型，请加上 --embed-url',
  'a local model needs the package {}': '本地模型需要软件包 {0}',
  'add it: npm install --no-save --ignore-scripts {}': '安装：npm install --no-save --ignore-scripts {0}',
  '{} and {} would both have the source {}': '{0} 和 {1} 的来源都将是 {2}',
  'run the command in a folder that contains both': '请在同时包含两者的目录中运行该命令',
  '{} has no files of Markdown or plain text': '{0} 中没有 Markdown 或纯文本文件',
  'a folder is read for .md, .markdown, .mdx, .txt and .text; name other files one by one':
    '从目录中读取 .md、.markdown、.mdx、.txt 和 .text 文件；其他文件请逐个指定',
  'with {}, the text has more than {} characters': '加上 {0} 后，文本超过 {1} 个字符',
  'import it in parts, one folder at a time': '请分批导入，每次一个目录',
  'chunks need the name of their file, and the standard input has none': '文本块需要其文件的名称，而标准输入没有名称',
  'the router {} has no web page': 'router {0} 没有网页',
  'routers of vearchctl node start have one, unless router.ui is false':
    '用 vearchctl node start 启动的 router 都有网页，除非 router.ui 为 false',
  'texts embedded: {}': '已生成向量的文本：{0}',
  '--{} is for tables, not for Markdown or plain text': '--{0} 用于表格，不用于 Markdown 或纯文本',
  '{} lacks the fields of chunks: source, heading, line and text':
    '{0} 缺少文本块的字段：source、heading、line 和 text',
  'import into a new space, with --create': '请用 --create 导入新的空间',
  'left out, as neither Markdown nor plain text: {}, such as {}':
    '既非 Markdown 也非纯文本而未导入的文件：{0}，例如 {1}',
  'read as Unicode despite --encoding: {}, such as {}': '不按 --encoding 而按 Unicode 读取的文件：{0} 个，例如 {1}',
  'old chunks stay until no new one is refused: {}': '旧文本块会保留到没有新文本块被拒绝为止：{0}',
  '{} is read as text, and {} as a table': '{0} 按文本读取，而 {1} 按表格读取',
  'import them one after the other, or read all as text with --format text':
    '请分别导入，或用 --format text 全部按文本读取',
  'say what to look for: words, one of --like, --vector and --vector-file, or both; --by is for words alone':
    '请指定要查找的内容：词语，或 --like、--vector、--vector-file 之一，或两者兼有；--by 只用于单独的词语',
  "example: vearchctl documents search {} 'some words'": "示例：vearchctl documents search {0} '一些词语'",
  '{} records no model for the meaning of words': '{0} 没有记录用于语义搜索的模型',
  'import with --embed FIELD, or give a vector with --vector': '请用 --embed FIELD 导入，或用 --vector 给出向量',
  'with --page, the search is typed on the page': '使用 --page 时，请在网页上输入搜索内容',
  'open this address in a browser; Ctrl-C ends it': '请在浏览器中打开此地址；按 Ctrl-C 结束',
  'text fields to make a vector of': '用于生成向量的文本字段',
  'model for --embed; by default the local Xenova/all-MiniLM-L6-v2':
    '--embed 使用的模型；默认为本地的 Xenova/all-MiniLM-L6-v2',
  'endpoint that runs the model, such as https://api.openai.com/v1': '运行模型的端点，例如 https://api.openai.com/v1',
  'files or folders to import, or - for the standard input': '要导入的文件或目录，- 表示标准输入',
  'search for only one of the two': '只按词语或只按语义搜索',
  'endpoint that runs the model, instead of the recorded one': '运行模型的端点，代替已记录的端点',
  'serve the web page on this machine, with search by meaning, until Ctrl-C':
    '在本机提供可按语义搜索的网页，直到按下 Ctrl-C',
  'words to look for': '要查找的词语',
}
