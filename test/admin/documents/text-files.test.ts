import {mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, expect, test} from 'vitest'
import {isTextPath} from '../../../src/admin/topics/documents/text/text-files.js'
import {systemDisk} from '../../../src/env/disk.js'

const directory = await mkdtemp(join(tmpdir(), 'text-files-'))
afterAll(() => rm(directory, {recursive: true}))

test.each([
  ['a letter', 'Dear all, hello.\nSee you, soon.', true],
  ['indented paragraphs', '\tOne day.\n\tAnother day.', true],
  ['Chinese', '你好，世界。\n再见，世界。', true],
  ['commas, also in quotes', 'id,title\n1,"a,b\nc"\n2,d', false],
  ['a table with a wrong row', `id;v\n${'1;[1,2]\n'.repeat(20)}2;3;4`, false],
  ['the Unicode text of a spreadsheet', Buffer.from('\ufeffid\ttitle\r\n1\tlamp\r\n', 'utf16le'), false],
  ['a matrix', '1.0e-01 2.0e+00\n3.0e-01 4.0e+00\n', false],
])('a .txt file with %s', async (_, content, isText) => {
  const path = join(directory, 'a.txt')
  await writeFile(path, content)
  expect(await isTextPath(systemDisk, path, null)).toBe(isText)
})
