/** What the commands for fields and indexes say. */
export const schemaChinese = {
  'Fields of a space.': '空间的字段。',
  'Indexes of a space.': '空间的索引。',
  'List the indexes of a space.': '列出空间的索引。',
  'Add a field to a space that is in use.': '为使用中的空间添加字段。',
  'No document is written again. Those that exist have null in a nullable field, and otherwise 0 or an empty value. An added vector field is nullable.':
    '不会重写任何文档。已有文档在可空字段中为 null，否则为 0 或空值。新增的向量字段是可空的。',
  'Drop a field of a space, with its values and indexes.': '删除空间的字段及其值和索引。',
  'The values cannot be recovered. Their disk space is freed when segments are merged.':
    '这些值无法恢复。其磁盘空间在段合并时释放。',
  'Give a field of whole numbers a wider type.': '将整数字段改为更宽的类型。',
  'An integer becomes a long or a double, and a long a double, which rounds numbers beyond 2^53.':
    'integer 可改为 long 或 double，long 可改为 double，此时超过 2^53 的数会被舍入。',
  'Add an index to a space that is in use.': '为使用中的空间添加索引。',
  'An index for filters works at once. Each replica builds the others in the background.':
    '用于过滤的索引立即生效。其他索引由各副本在后台构建。',
  'Drop an index of a space.': '删除空间的索引。',
  'The documents stay as they are.': '文档保持不变。',
  'KEY=VALUE for the index, any number': '索引的 KEY=VALUE 参数，数量不限',
  'long or double': 'long 或 double',
  'name of the field': '字段名称',
  'name of the index': '索引名称',
  'name of the index; default: from its field and type': '索引名称；默认由字段和类型生成',
  'numbers in a vector': '向量的维数',
  'parameters need --index': '参数需要 --index',
  'put the unknown keys of documents into this json field': '将文档中的未知键放入此 json 字段',
  'store null where a document has no value': '文档没有值时存储 null',
  'string, string_array, integer, long, float, double, date, bool, json or vector':
    'string、string_array、integer、long、float、double、date、bool、json 或 vector',
  'such as INVERTED, FTS or HNSW': '例如 INVERTED、FTS 或 HNSW',
  'type of an index for it, such as INVERTED, FTS or HNSW': '其索引的类型，例如 INVERTED、FTS 或 HNSW',
  'it cannot change the fields of a space': '它不能更改空间的字段',
  'create another space, and load the documents into it': '请创建另一个空间，并将文档导入其中',
}
