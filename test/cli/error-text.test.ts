/** Errors as people read them. */
import {expect, test} from 'vitest'
import {errorText} from '../../src/cli/output/failure.js'
import {englishWords} from '../../src/cli/words.js'
import {sentence, type Text} from '../../src/entity/sentence.js'
import {chineseWords} from '../harness/chinese-words.js'

test.each<[string, Text, string, string]>([
  ['SPACE_NOT_EXIST', 'shop/items', 'no such space: shop/items', '空间不存在: shop/items'],
  ['SPACE_NOT_EXIST', 'space_not_exist:db:[shop] space:[items]', 'no such space: shop/items', '空间不存在: shop/items'],
  [
    'SPACE_EXIST',
    'db:[shop] space:[items] already exists',
    'space already exists: shop/items',
    '空间已存在: shop/items',
  ],
  ['DB_EXIST', 'db_exist:dbname shop already exists', 'db already exists: shop', '数据库已存在: shop'],
  ['DB_NOT_EMPTY', 'db_not_empty:db:[shop] has spaces', 'db still has spaces: shop', '数据库中仍有空间: shop'],
  ['USER_EXIST', 'user:[ann]', 'user already exists: ann', '用户已存在: ann'],
  ['PARTITION_NOT_EXIST', 'partition 3', 'no such partition: 3', '分区不存在: 3'],
  ['PARTITION_NO_LEADER', 'partition no leader', 'partition has no leader', '分区没有主副本'],
  ['PARTITION_NOT_EXIST', sentence`partition ${3} does not exist`, 'partition 3 does not exist', '分区 3 不存在'],
  ['META_UNREACHABLE', 'e1:2379: timeout', 'cannot reach etcd: e1:2379: timeout', '无法连接 etcd: e1:2379: timeout'],
  ['GUARD_FAILED', 'a new reason', 'a new reason', '被安全检查拒绝: a new reason'],
  ['CANCELED', sentence`interrupted`, 'interrupted', '已中断'],
  ['INTERNAL_ERROR', 'x', 'x', '内部错误: x'],
])('%s %s', (code, message, english, chinese) => {
  expect(errorText({code, message}, englishWords)).toBe(english)
  expect(errorText({code, message}, chineseWords)).toBe(chinese)
})
