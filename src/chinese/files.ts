/** What is said about the formats of data files, and about the spaces that are proposed for them. */
export const filesChinese: Readonly<Record<string, string>> = {
  '{} has no vectors and no texts, and a space needs one of them': '{0} 既没有向量也没有文本，而空间至少需要其中之一',
  'if the vectors are in a file of their own, add --vectors FILE; if in columns such as a1, a2, a3, add --map vector=a':
    '如果向量在单独的文件中，请加上 --vectors FILE；如果在 a1、a2、a3 这样的列中，请加上 --map vector=a',
  'the file has no vectors, and a space of Vearch needs them': '文件中没有向量，而 Vearch 的空间需要向量',
  '{} has nested values, for which Vearch has no type': '{0} 含有嵌套的值，Vearch 没有对应的类型',
  'name its parts and leave out the rest: --map {} --skip {}':
    '请指定其中的各部分，并略过其余内容：--map {0} --skip {1}',
  'NumPy shortened the vectors in column {} of {} with "...": most of their numbers are not in the file':
    'NumPy 用 "..." 缩写了 {1} 的 {0} 列中的向量：大部分数字不在文件中',
  'write the file again with to_parquet(), or with lists in place of arrays; to import the rest: --skip {}':
    '请用 to_parquet() 重新写出文件，或用列表代替数组；如需导入其余内容：--skip {0}',
}
