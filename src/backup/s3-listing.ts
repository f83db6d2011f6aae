/** The pages of one ListObjectsV2, each checked against the request and against the pages before it. */
import {ForeignAnswer, failureIn, type S3Answer} from './s3-answer.js'
import {childrenOf, childText, parseXml, type XmlElement} from './s3-xml.js'

/** With 1,000 keys on a page, more than the blocks of a space of 100 TiB. */
const pagesMax = 20_000

export class S3Listing {
  /** Without the prefix. With a delimiter, the folders are among them, and end with `/`. */
  readonly found = new Set<string>()
  /** The query for the next page; null after the last one. */
  query: Readonly<Record<string, string>> | null
  readonly #tokens = new Set<string>()

  constructor(
    private readonly bucket: string,
    private readonly prefix: string,
    private readonly hasDelimiter: boolean,
  ) {
    // With this encoding the answer has no characters that XML cannot hold.
    this.query = {'list-type': '2', 'encoding-type': 'url', prefix, ...(hasDelimiter ? {delimiter: '/'} : {})}
  }

  /** A page that is refused leaves no trace, so it can be asked for again. Throws ForeignAnswer and S3Failure. */
  add(answer: S3Answer): void {
    const page = answer.status === 200 ? parseXml(answer.body) : null
    if (page?.name !== 'ListBucketResult') throw failureIn(answer)
    this.#assertAsked(page)
    const entries = this.#entriesOf(page)
    const token = this.#nextToken(page)
    for (const entry of entries) this.found.add(entry)
    if (token !== null) this.#tokens.add(token)
    this.query = token === null ? null : {...this.query, 'continuation-token': token}
  }

  #assertAsked(page: XmlElement): void {
    const name = childText(page, 'Name')
    // Ceph writes a tenant before the bucket, and the alias of an access point stands for another name.
    const isAsked = name === undefined || `:${this.bucket}`.endsWith(`:${name}`) || this.bucket.endsWith('-s3alias')
    if (!isAsked) throw wrong('is of another bucket')
    const prefix = childText(page, 'Prefix') ?? ''
    if (prefix !== this.prefix && decoded(prefix) !== this.prefix) throw wrong('is of another prefix')
    if (childText(page, 'StartAfter') || childText(page, 'Marker')) throw wrong('does not start at the beginning')
    const token = childText(page, 'ContinuationToken')
    if (token && token !== this.query?.['continuation-token']) throw wrong('is not the page that was asked for')
    if (childrenOf(page, 'Error').length > 0) throw wrong('has an error inside')
  }

  #entriesOf(page: XmlElement): string[] {
    // Some providers ignore the wish for an encoding, and some follow it without saying so.
    const isEncoded = childText(page, 'EncodingType') === 'url' || (childText(page, 'Prefix') ?? '') !== this.prefix
    const below = (entry: XmlElement, element: string) => {
      const text = childText(entry, element)
      if (text === undefined) throw wrong(`has an entry without ${element}`)
      const key = isEncoded ? decoded(text) : text
      if (!key.startsWith(this.prefix)) throw wrong('has a key outside its prefix')
      return key.slice(this.prefix.length)
    }
    const keys = childrenOf(page, 'Contents').map((entry) => below(entry, 'Key'))
    const folders = childrenOf(page, 'CommonPrefixes').map((entry) => below(entry, 'Prefix'))
    const isGrouped = this.hasDelimiter
      ? keys.every((key) => !key.includes('/')) && folders.every((folder) => /^[^/]*\/$/.test(folder))
      : folders.length === 0
    if (!isGrouped) throw wrong('is not grouped as it was asked for')
    if (new Set(keys).size < keys.length || keys.some((key) => this.found.has(key))) throw wrong('repeats a key')
    const [count, entries] = [childText(page, 'KeyCount'), [...keys, ...folders]]
    // Some providers do not count folders.
    if (count !== undefined && count !== String(entries.length) && count !== String(keys.length))
      throw wrong(`has ${entries.length} entries, which is not its KeyCount`)
    return entries
  }

  /** A token is followed even if the page calls itself the last one. */
  #nextToken(page: XmlElement): string | null {
    const [truncated, ...more] = childrenOf(page, 'IsTruncated').map(({text}) => text)
    if ((truncated !== 'true' && truncated !== 'false') || more.length > 0)
      throw wrong('does not say whether it is whole')
    const token = childText(page, 'NextContinuationToken') || null
    if (token === null && truncated === 'true') throw wrong('is truncated and has no continuation token')
    if (token !== null && this.#tokens.has(token)) throw wrong('repeats a continuation token')
    if (token !== null && this.#tokens.size >= pagesMax) throw wrong(`has more than ${pagesMax} pages`)
    return token
  }
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text.replaceAll('+', ' '))
  } catch {
    throw wrong('has a key that is not URL-encoded')
  }
}

function wrong(what: string): ForeignAnswer {
  return new ForeignAnswer(`the listing ${what}`)
}
