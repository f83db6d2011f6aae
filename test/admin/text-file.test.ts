/** Text files that an operator hands over, in the forms in which people and Windows save them. */
import {mkdtemp, rm, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterEach, beforeEach, describe, expect, test} from 'vitest'
import {readConfig} from '../../src/admin/session/config/read-config.js'
import {Contexts} from '../../src/admin/session/contexts/contexts.js'
import {readPassword, readText} from '../../src/admin/session/text-file.js'
import {createSpace} from '../../src/admin/topics/entities/requests.js'
import {contentOf, textOf} from '../../src/cli/input/content.js'
import {systemDisk as disk} from '../../src/env/disk.js'

let directory: string
let path: string
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'text-file-test-'))
  path = join(directory, 'given')
})
afterEach(() => rm(directory, {recursive: true, force: true}))

const powerShell = (text: string) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')
const windows = (text: string) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`)
const forms = [
  ['UTF-16 from Windows PowerShell', powerShell],
  ['UTF-8 from Notepad', windows],
] as const

const config = '[global] # 集群\nname = "c"\ndata = ["/数据"]\nsignkey = "k"\n[[masters]]\naddress = "10.0.0.1"\n'
/** 数据 in GBK. */
const gbk = Buffer.from('[global]\ndata = ["/\xca\xfd\xbe\xdd"]\n', 'latin1')

describe.each(forms)('in %s,', (_, saved) => {
  test('a configuration file loads', async () => {
    await writeFile(path, saved(config))
    const {config: loaded, findings} = await readConfig({disk}, path)
    expect([loaded?.global.data, findings]).toEqual([['/数据'], []])
  })

  test('contexts.toml loads, also with comments', async () => {
    const contexts = new Contexts(disk, {XDG_CONFIG_HOME: directory, XDG_STATE_HOME: directory})
    await contexts.create('old', {cluster: 'a'})
    await writeFile(contexts.path, saved('# mine\n[prod] # 生产\ncluster = "c" # the first\n'))
    expect(await contexts.all()).toEqual(new Map([['prod', {cluster: 'c'}]]))
  })

  test('a password has neither the mark nor the line end', async () => {
    await writeFile(path, saved('hunter2\n'))
    expect(await readPassword(disk, path)).toBe('hunter2')
  })

  test('the JSON of a space or of a record is passed on as plain UTF-8', async () => {
    const json = '{"name": "图片"}'
    await writeFile(path, saved(`${json}\n`))
    expect(await textOf(`@${path}`, disk)).toBe(json)
    expect(Buffer.from(await contentOf(`@${path}`, disk)).toString()).toBe(json)
  })
})

test('an encoding that the file does not declare is refused, never guessed', async () => {
  await writeFile(path, gbk)
  const refusal = {
    errorName: 'USAGE',
    message: expect.stringContaining('is not UTF-8: byte 0xca at offset 19, line 2'),
    hint: 'save it as UTF-8; if it is GBK: iconv -f GBK -t UTF-8 OLD > NEW',
  }
  await expect(readText(disk, path)).rejects.toMatchObject(refusal)
  await writeFile(path, Buffer.from('{"name": "\xca\xfd"}', 'latin1'))
  await expect(contentOf(`@${path}`, disk)).rejects.toMatchObject({errorName: 'USAGE'})
  await expect(textOf(`@${path}`, disk)).rejects.toMatchObject({errorName: 'USAGE'})
})

test('a record may be binary', async () => {
  const bytes = Buffer.from([0x80, 0, 0xff, 0x0d, 0x0a])
  await writeFile(path, bytes)
  expect(Buffer.from(await contentOf(`@${path}`, disk))).toEqual(bytes.subarray(0, 3))
  expect(await contentOf('as it is\n', disk)).toEqual(Buffer.from('as it is\n'))
})

test('an empty password file is named', async () => {
  await writeFile(path, '\n')
  await expect(readPassword(disk, path)).rejects.toThrow(`the password file ${path} is empty`)
})

test('a schema that is not JSON is refused with the line and the cause', () => {
  const create = (text: string) => () => createSpace({db: 'd', space: 's'}, text)
  expect(create('{\n"fields": [],\n“name”: "s"}')).toThrow(
    expect.objectContaining({
      detail: 'the schema is not JSON: line 3: the typographic quotation mark “',
      hint: 'write "',
    }),
  )
  expect(create('items.json')).toThrow(expect.objectContaining({hint: 'to read it from a file: @items.json'}))
  expect(create('[]')).toThrow('the schema is not a JSON object')
  expect(create('')).toThrow('the schema is not a JSON object')
})
