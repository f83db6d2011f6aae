/** The XML of a workbook, as far as it is read: no such element has one of its own name inside. Prefixes of namespaces are ignored. */
import type {ZipEntry} from './zip-entries.js'

export interface WorkbookElement {
  readonly attributes: string
  readonly content: string
}

const patterns = new Map<string, RegExp>()

const patternOf = (tag: string) => patterns.getOrInsertComputed(tag, () => newPattern(String.raw`(?:\w+:)?${tag}`))

function newPattern(name: string): RegExp {
  const attributes = String.raw`(?:\s+[\w:.-]+\s*=\s*(?:"[^"]*"|'[^']*'))*`
  return new RegExp(String.raw`<${name}(${attributes})\s*(?:/>|>([^]*?)</${name}\s*>)`, 'g')
}

export function xmlElementsIn(xml: string, tag: string): WorkbookElement[] {
  return Array.from(xml.matchAll(patternOf(tag)), ([, attributes = '', content = '']) => ({attributes, content}))
}

export async function* xmlElementsOf(
  entry: ZipEntry | undefined,
  tag: string,
  onRead?: (share: number) => void,
): AsyncGenerator<WorkbookElement[]> {
  if (entry === undefined) return
  const decoder = new TextDecoder()
  let [pending, read] = ['', 0]
  for await (const chunk of entry.chunks()) {
    pending += decoder.decode(chunk, {stream: true})
    read += chunk.length
    onRead?.(read / entry.bytes)
    const matches = [...pending.matchAll(patternOf(tag))]
    const last = matches.at(-1)
    if (last !== undefined) pending = pending.slice(last.index + last[0].length)
    yield matches.map(([, attributes = '', content = '']) => ({attributes, content}))
  }
}

export function attribute(element: WorkbookElement | undefined, name: string): string | undefined {
  for (const [, key, double, single] of element?.attributes.matchAll(/([\w.-]+)\s*=\s*(?:"([^"]*)"|'([^']*)')/g) ??
    []) {
    if (key === name) return xmlText(double ?? single ?? '')
  }
  return undefined
}

/** A text may have runs in several fonts, and hints for pronouncing it, which are no part of it. */
export function runsText(xml: string): string {
  return xmlElementsIn(xml.replace(patternOf('rPh'), ''), 't')
    .map(({content}) => xmlText(content))
    .join('')
}

const entities = new Map(Object.entries({lt: '<', gt: '>', amp: '&', quot: '"', apos: "'"}))

export function xmlText(xml: string): string {
  if (!/[&_\r<]/.test(xml)) return xml
  return xml
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(
      /<!\[CDATA\[(.*?)\]\]>|&(\w+);|&#(x[\da-fA-F]{1,5}|\d{1,6});|_x([\da-fA-F]{4})_/gs,
      (whole, data?: string, name?: string, code?: string, unit?: string) =>
        data ??
        (name === undefined
          ? String.fromCodePoint(Number(code === undefined ? `0x${unit}` : `0${code}`))
          : (entities.get(name) ?? whole)),
    )
}
