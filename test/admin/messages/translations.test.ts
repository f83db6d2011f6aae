import {readdir, readFile} from 'node:fs/promises'
import {resolve} from 'node:path'
import {expect, test} from 'vitest'
import {chinese} from '../../../src/admin/messages/chinese.js'
import {messageIds} from '../../../src/admin/messages/message.js'
import {fieldMeanings} from '../../../src/admin/topics/field-meanings.js'

test('every message exists in Chinese, and no translation is unused', async () => {
  const files = (await readdir('src', {recursive: true})).filter((name) => name.endsWith('.ts'))
  for (const path of files.map((name) => resolve('src', name))) {
    if (/= texts\(/.test(await readFile(path, 'utf8'))) await import(path)
  }
  // The process also runs other test files, which may have defined messages of their own.
  const productIds = messageIds().filter((id) => !id.startsWith('test.'))
  const ids = [...productIds, ...Object.keys(fieldMeanings).map((field) => `field.${field}`)]
  expect(Object.keys(chinese).sort()).toEqual(ids.sort())
})
