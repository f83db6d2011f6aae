/** What is said about the formats of data files, and about the spaces that are proposed for them. */
export const filesChinese: Readonly<Record<string, string>> = {
  '{} has no vectors and no texts, and a space needs one of them': '{0} 既没有向量也没有文本，而空间至少需要其中之一',
  'if the vectors are in a file of their own, add --vectors FILE; if in columns such as a1, a2, a3, add --map vector=a':
    '如果向量在单独的文件中，请加上 --vectors FILE；如果在 a1、a2、a3 这样的列中，请加上 --map vector=a',
  'the file has no vectors, and a space of Vearch needs them': '文件中没有向量，而 Vearch 的空间需要向量',
  '{} may have JSON values, which {} changes; a field of the type json keeps them':
    '{0} 可能含有 JSON 值，{1} 类型会改变这些值；json 类型的字段可以原样保存',
  '{} has two columns {}; write it again with distinct names': '{0} 有两个名为 {1} 的列；请改用不同的列名重新写出',
  '{} has nested values, for which Vearch has no type': '{0} 含有嵌套的值，Vearch 没有对应的类型',
  'name its parts and leave out the rest: --map {} --skip {}':
    '请指定其中的各部分，并略过其余内容：--map {0} --skip {1}',
  'NumPy shortened the vectors in column {} of {} with "...": most of their numbers are not in the file':
    'NumPy 用 "..." 缩写了 {1} 的 {0} 列中的向量：大部分数字不在文件中',
  'write the file again with to_parquet(), or with lists in place of arrays; to import the rest: --skip {}':
    '请用 to_parquet() 重新写出文件，或用列表代替数组；如需导入其余内容：--skip {0}',
  'no row of {} can be read; of the first: {}': '{0} 中没有一行可以读取；第一行的原因：{1}',
  '{}; to widen the field: vearchctl space fields widen {}': '{0}；如需加宽该字段：vearchctl space fields widen {1}',
  '{} has no header: its first row has the value {}': '{0} 没有表头：第一行含有值 {1}',
  'name its {} columns, for example: --names id,title,vector': '请为它的 {0} 列命名，例如：--names id,title,vector',
  'it is the sum of the rows above it': '这是上面各行的合计',
  'it is a list of {} values; name them with --names': '这是含 {0} 个值的列表；请用 --names 为它们命名',
  'it is a request of a batch that failed': '这是批处理中失败的请求',
  'the columns of {} have different lengths: {}': '{0} 的各列长度不同：{1}',
  '{} does not tell whether {} are its rows or its columns': '无法从 {0} 判断 {1} 是行还是列',
  "write it in pandas with reset_index().to_json(orient='records')":
    "请在 pandas 中用 reset_index().to_json(orient='records') 写出",
  '{} is one object of more than 256 MiB, which has to be read as a whole':
    '{0} 是一个超过 256 MiB 的对象，必须整体读取',
  "write a line for each row, for example in pandas: to_json(…, orient='records', lines=True)":
    "请每行写一条记录，例如在 pandas 中：to_json(…, orient='records', lines=True)",
  '{} is a ZIP archive, but neither .xlsx nor .npz': '{0} 是 ZIP 压缩包，但既不是 .xlsx 也不是 .npz',
  'save it as .xlsx or CSV, or unpack it first': '请另存为 .xlsx 或 CSV，或先解压',
  'a workbook of Excel 97, or one with a password': 'Excel 97 工作簿，或设有密码的工作簿',
  'save it as .xlsx without a password, or as CSV': '请另存为不带密码的 .xlsx，或另存为 CSV',
  '{} has rows in the sheets {}': '{0} 的这些工作表中有数据：{1}',
  '--sheet is for .xlsx and .npz, and {} is neither': '--sheet 用于 .xlsx 和 .npz，而 {0} 两者都不是',
  'choose one with --sheet NAME': '请用 --sheet NAME 选择一个',
  'it has a formula without a result; open the workbook in a spreadsheet and save it':
    '其中有尚未计算的公式；请用电子表格软件打开工作簿并保存',
  '{} has no array {}, only {}': '{0} 中没有数组 {1}，只有 {2}',
  'the arrays of {} are not the columns of one table: {}': '{0} 中的数组不是同一张表的各列：{1}',
  "save vectors in NumPy with numpy.stack(array).astype('float32'), and texts in an .npz file with array.astype(str)":
    "请在 NumPy 中用 numpy.stack(array).astype('float32') 保存向量，用 array.astype(str) 把文本保存到 .npz 文件",
  '{} can be imported, but not exported': '{0} 可以导入，但不能导出',
  'write .csv or .parquet': '请写成 .csv 或 .parquet',
}
