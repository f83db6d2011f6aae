/**
 * Folders and files of Markdown or plain text as rows of chunks, and the stored chunks that they no longer have.
 *
 * The id of a chunk is its source and a hash of its content, so a chunk that has not changed keeps its id wherever it moves in its
 * file. All files are read before anything is written.
 */
import {createHash} from 'node:crypto'
import {basename, dirname, join, relative, resolve} from 'node:path'
import {sentence} from '../../../../entity/sentence.js'
import type {Disk} from '../../../../env/disk.js'
import {misuse, tolerating} from '../../../../errors/coded-error.js'
import {openBytes, unreadable} from '../../../../formats/file-bytes.js'
import {textOfFile} from '../../../../formats/file-text.js'
import type {Row} from '../../../../formats/row-source.js'
import type {MasterCalls} from '../../../session/master-calls.js'
import {idPages} from '../document-pages.js'
import type {DocumentSchema} from '../document-schema.js'
import type {OpenedFile} from '../opened-file.js'
import type {ProposedSpace} from '../space-proposal.js'
import {type TextChunk, textChunks} from './text-chunks.js'

export interface SourcedChunk extends TextChunk {
  readonly _id: string
  readonly source: string
}

export interface TextFiles {
  /** The folders and files that were given. Their sources begin with `name`. */
  readonly roots: readonly {readonly name: string; readonly path: string}[]
  /** Also those without any text. */
  readonly sources: ReadonlySet<string>
  readonly chunks: readonly SourcedChunk[]
  /** Files in the folders that are not named like text. */
  readonly others: readonly string[]
  /** Files that were not read in the named encoding, because they are in UTF-8 or UTF-16. */
  readonly inUnicode: readonly string[]
}

export interface TextImportRow {
  readonly space: string
  readonly files: number
  readonly chunks: number
  /** Chunks that the space did not have. */
  readonly new: number
  readonly removed: number
  /** Texts that went to a model. */
  readonly embedded: number
  readonly refused: number
  readonly seconds: number
}

const markdownName = /\.(?:md|markdown|mdx)$/i
const plainTextName = /\.te?xt$/i
const charactersMax = 256 * 1024 * 1024
const sampledLines = 100
const columns = ['_id', 'source', 'heading', 'line', 'text'] as const

/** Takes the numbers of partitions and replicas and the analyser from what was proposed for the chunks as a table. */
export function spaceForChunks(proposed: ProposedSpace): ProposedSpace {
  const {index} = proposed.fields.find(({name}) => name === 'text') ?? {}
  const fields = [
    {name: 'source', type: 'string', index: {type: 'INVERTED'}},
    {name: 'heading', type: 'string'},
    {name: 'line', type: 'integer'},
    {name: 'text', type: 'string', index: index?.type === 'FTS' ? index : {type: 'FTS'}},
  ]
  return {...proposed, fields, indexes: []}
}

export function holdsChunks({fields}: Pick<DocumentSchema, 'fields'>): boolean {
  return columns.slice(1).every((column) => fields.some(({name}) => name === column))
}

/** A file named like plain text may be a table too. If `isTable` does not know, its first lines decide. */
export async function isTextPath(disk: Disk, path: string, isTable: boolean | null): Promise<boolean> {
  if (markdownName.test(path) || (await isFolder(disk, path))) return true
  if (!plainTextName.test(path) || isTable === true) return false
  if (isTable === false) return true
  const {head, close} = await openBytes(disk, path)
  await close()
  return !looksLikeTable(head.toString('latin1').replaceAll('\0', ''))
}

/** Numbers alone, or nine of ten lines with as many delimiters as the others. In prose, a space follows a comma. */
function looksLikeTable(head: string): boolean {
  const lines =
    head
      .replace(/"[^"]*"|\[[^\]]*\]/g, 'x')
      .match(/[^\r\n]+/g)
      ?.slice(0, sampledLines) ?? []
  const areAlike = (delimiter: RegExp) => {
    const counts = lines.map((line) => line.match(delimiter)?.length ?? 0).toSorted((a, b) => a - b)
    const usual = counts[Math.floor(counts.length / 2)] ?? 0
    return usual > 0 && counts.filter((count) => count === usual).length >= Math.max(2, 0.9 * counts.length)
  }
  return /^[\s[\],;.eE+-]*\d[\s\d[\],;.eE+-]*$/.test(head) || [/(?<!^)\t/g, /,(?! )/g, /;(?! )/g, /\|/g].some(areAlike)
}

function isFolder(disk: Disk, path: string): Promise<boolean> {
  return disk.exists(`${path}/.`).catch(unreadable(path))
}

/** `format` decides instead of the name of a file. Errors: NOT_FOUND; USAGE, also if a folder has no text files. */
export async function readTextFiles(
  disk: Disk,
  paths: readonly string[],
  {encoding, format}: {readonly encoding: string | null; readonly format: string | null},
): Promise<TextFiles> {
  if (paths.includes('-')) throw misuse(sentence`chunks need the name of their file, and the standard input has none`)
  const pathBySource = new Map<string, string>()
  const roots: {name: string; path: string}[] = []
  const others: string[] = []
  for (const path of paths) {
    const isFile = !(await isFolder(disk, path))
    const root = sourceName(path, isFile)
    roots.push({name: root, path})
    let hasText = false
    for await (const file of filesBelow(disk, path, [])) {
      const source = join(root, relative(path, file))
      const other = pathBySource.get(source) ?? file
      if (resolve(other) !== resolve(file)) {
        throw misuse(
          sentence`${other} and ${file} would both have the source ${source}`,
          sentence`run the command in a folder that contains both`,
        )
      }
      const isText = isFile || markdownName.test(file) || plainTextName.test(file)
      if (isText) pathBySource.set(source, file)
      else others.push(file)
      hasText ||= isText
    }
    if (hasText) continue
    throw misuse(
      sentence`${path} has no files of Markdown or plain text`,
      sentence`a folder is read for .md, .markdown, .mdx, .txt and .text; name other files one by one`,
    )
  }
  const chunks: SourcedChunk[] = []
  const inUnicode: string[] = []
  let characters = 0
  for (const [source, path] of pathBySource) {
    const lengthMax = charactersMax - characters
    const isUnicode =
      encoding !== null && pathBySource.size > 1 && (await isUnicodeAnyway(disk, path, encoding, lengthMax))
    if (isUnicode) inUnicode.push(path)
    const content = await contentOf(disk, path, isUnicode ? null : encoding, lengthMax)
    characters += content.length
    const repeats = new Map<string, number>()
    for (const chunk of textChunks(content, format === null ? markdownName.test(path) : format === 'markdown')) {
      const hash = createHash('sha256').update(`${chunk.heading}\n${chunk.text}`).digest('hex').slice(0, 12)
      const repeat = repeats.get(hash) ?? 0
      repeats.set(hash, repeat + 1)
      chunks.push({_id: `${source}#${hash}${repeat === 0 ? '' : `-${repeat}`}`, source, ...chunk})
    }
  }
  return {roots, sources: new Set(pathBySource.keys()), chunks, others, inUnicode}
}

/** The path from the working directory. For that directory and outside of it, the path from the folder's own name on. */
function sourceName(path: string, isFile: boolean): string {
  const [whole, fromHere] = [resolve(path), relative('.', path)]
  if (fromHere !== '' && !/^\.\.(?:\/|$)/.test(fromHere)) return fromHere
  return isFile ? join(basename(dirname(whole)), basename(whole)) : basename(whole)
}

/** Follows links, except back to one of the folders `above`. Leaves out hidden names and `node_modules`. */
async function* filesBelow(disk: Disk, path: string, above: readonly string[]): AsyncGenerator<string> {
  if (!(await isFolder(disk, path))) return yield path
  const names = await disk.list(path).catch(unreadable(path))
  const {inode = ''} = (await disk.stat(path)) ?? {}
  if (above.includes(inode)) return
  for (const name of names) {
    if (!name.startsWith('.') && name !== 'node_modules') yield* filesBelow(disk, join(path, name), [...above, inode])
  }
}

async function contentOf(disk: Disk, path: string, encoding: string | null, lengthMax: number): Promise<string> {
  const file = await openBytes(disk, path)
  try {
    let content = ''
    for await (const piece of textOfFile(file, encoding)) {
      content += piece
      if (content.length <= lengthMax) continue
      throw misuse(
        sentence`with ${path}, the text has more than ${charactersMax} characters`,
        sentence`import it in parts, one folder at a time`,
      )
    }
    return content
  } finally {
    await file.close()
  }
}

/**
 * Whether a file is in UTF-8 or UTF-16 although `encoding` is named. A few Chinese characters in GBK can be valid UTF-8 too, as
 * letters of two bytes. So against such an encoding, only letters of three bytes count.
 */
async function isUnicodeAnyway(disk: Disk, path: string, encoding: string, lengthMax: number): Promise<boolean> {
  const proof = /^(?:windows-125|cp125|iso-?8859|latin|koi8)/i.test(encoding) ? /\P{ASCII}/u : /[\u0800-\uffff]/
  return (
    !/^utf/i.test(encoding) && proof.test(await contentOf(disk, path, null, lengthMax).catch(tolerating('USAGE', '')))
  )
}

/** The chunks as a table. It is not resumed like a file: to import it again costs little. */
export function chunkTable({roots: [root], chunks}: TextFiles): OpenedFile {
  const rows = chunks.map((chunk, at): Row => ({place: at + 1, cells: columns.map((column) => chunk[column])}))
  const pieces = (async function* () {
    yield rows
  })()
  const close = async () => {}
  const source = {format: 'jsonl', hasLines: false, columns, pieces, close, bytes: {total: 1, read: 1}} as const
  return {path: basename(root?.name ?? ''), isFile: false, source, head: rows, pieces, close}
}

export interface ChunkChanges {
  /** The number of chunks that the space does not have. */
  readonly added: number
  /** The ids of stored chunks that the given folders and files no longer have. */
  readonly stale: readonly string[]
  /** The sources among them whose file is gone. */
  readonly gone: readonly string[]
}

/**
 * Documents of other folders, and those that are no chunks, are never stale. Nor are the chunks of a file that exists but was not
 * read, such as a hidden one that an earlier import named. Errors: those of the routers.
 */
export async function chunkChanges(
  disk: Disk,
  calls: MasterCalls,
  space: DocumentSchema,
  files: TextFiles,
): Promise<ChunkChanges> {
  const wanted = new Set(files.chunks.map(({_id: id}) => id))
  const stale: string[] = []
  const gone = new Set<string>()
  for await (const ids of idPages(calls, space, null)) {
    for (const id of ids) {
      const [, source] = /^(.+)#[\da-f]{12}(?:-\d+)?$/s.exec(id) ?? []
      if (wanted.delete(id) || source === undefined) continue
      const roots = files.roots.filter(({name}) => `${source}/`.startsWith(`${name}/`))
      if (roots.length === 0) continue
      if (!files.sources.has(source) && !gone.has(source)) {
        const paths = roots.map(({name, path}) => join(path, relative(name, source)))
        const areFiles = paths.map(async (path) => (await disk.exists(path)) && !(await isFolder(disk, path)))
        if ((await Promise.all(areFiles)).includes(true)) continue
        gone.add(source)
      }
      stale.push(id)
    }
  }
  return {added: wanted.size, stale, gone: [...gone].toSorted()}
}
