import {spawnSync} from 'node:child_process'
import {createRequire} from 'node:module'
import {dirname} from 'node:path'
import {type Disk, type DiskFile, withFile} from '../../env/disk.js'
import {childEnvironment} from '../../env/process/child-environment.js'
import {type CodedError, dataCorrupt} from '../../errors/coded-error.js'
import {databasesMax} from './databases.js'

/** LMDB has its header twice, on the first two pages: after the page's own header magic, version, …, page size, …, last page. */
const magicAt = 24
const versionAt = 28
const pageSizeAt = 48
const lastPageAt = 144
const headBytes = 152
const magic = 0xbeefc0de
const version = 2

/**
 * Throws DATA_CORRUPT if the file is not an LMDB database, or is truncated. LMDB must never open such a file, because that crashes the
 * process. A missing or empty file is allowed, because LMDB creates it.
 */
export async function checkLmdbFile(disk: Disk, path: string): Promise<void> {
  if (!(await disk.exists(path))) return
  await withFile(disk, path, {}, async (file) => {
    const size = await file.size()
    if (size === 0) return
    const first = await readHead(file, 0)
    const second = first === null ? null : await readHead(file, first.readUInt32LE(pageSizeAt))
    if (first === null || second === null) throw damaged(path, 'it is not an LMDB database')
    const pages = size / first.readUInt32LE(pageSizeAt)
    const isShort = [first, second].some((head) => pages < head.readBigUInt64LE(lastPageAt) + 1n)
    // The missing part of a page would be read as zeros, without any error.
    if (isShort && (!Number.isInteger(pages) || crashesReader(dirname(path)))) throw damaged(path, 'it is truncated')
  })
}

function damaged(path: string, reason: string): CodedError {
  return dataCorrupt(
    `${path} is damaged: ${reason}`,
    `Restore ${dirname(path)} from a copy. If you have no copy, move the directory away and keep it. Then start only the master, ` +
      'and restore a backup before you start any partition server: vearchctl meta restore FILE',
  )
}

/** A file that ends before its last page is whole if the missing pages are free. So another process reads all records. */
function crashesReader(directory: string): boolean {
  const script = `
    const env = require(process.argv[1]).open({path: process.argv[2], noSubdir: false, readOnly: true, maxDbs: ${databasesMax}})
    for (const name of [...env.getKeys()]) env.openDB(name, {encoding: 'binary', keyEncoding: 'binary'}).getRange().forEach(() => {})`
  const words = ['-e', script, createRequire(import.meta.url).resolve('lmdb'), directory]
  return spawnSync(process.execPath, words, {stdio: 'ignore', env: childEnvironment()}).signal === 'SIGBUS'
}

async function readHead(file: DiskFile, position: number): Promise<Buffer | null> {
  const head = Buffer.alloc(headBytes)
  await file.read(head, position)
  return head.readUInt32LE(magicAt) === magic && head.readUInt32LE(versionAt) === version ? head : null
}
