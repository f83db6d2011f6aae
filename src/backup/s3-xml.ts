/** Reads the XML of S3's answers. A text that is cut off, or is not XML as S3 writes it, gives no document at all. */

import {isUtf8} from 'node:buffer'

export interface XmlElement {
  readonly name: string
  readonly text: string
  readonly children: readonly XmlElement[]
}

interface OpenElement extends XmlElement {
  text: string
  readonly children: XmlElement[]
}

/** Returns the root element, or null if the bytes are not one whole document. Attributes are left out. */
export function parseXml(bytes: Uint8Array): XmlElement | null {
  if (!isUtf8(bytes)) return null
  const xml = new TextDecoder().decode(bytes).replace(/^\s*<\?xml[^>]*>/, '')
  const document: OpenElement = {name: '', text: '', children: []}
  const open = [document]
  const token = /<(\/?)([A-Za-z][\w:.-]*)((?:\s[^<>]*)?\/?)>|[^<]+/y
  while (token.lastIndex < xml.length) {
    const [found, slash, name, rest = ''] = token.exec(xml) ?? []
    const parent = open.at(-1)
    if (found === undefined || parent === undefined) return null
    if (name === undefined) {
      const text = unescaped(found)
      if (text === null) return null
      parent.text += text
    } else if (slash === '/') {
      if (open.pop()?.name !== name) return null
    } else {
      const element: OpenElement = {name, text: '', children: []}
      parent.children.push(element)
      if (!rest.endsWith('/')) open.push(element)
    }
  }
  const [root = null, ...more] = document.children
  return open.length === 1 && more.length === 0 && document.text.trim() === '' ? root : null
}

export function childrenOf({children}: XmlElement, name: string): XmlElement[] {
  return children.filter((child) => child.name === name)
}

/** The text of the first child of this name. */
export function childText({children}: XmlElement, name: string): string | undefined {
  return children.find((child) => child.name === name)?.text
}

const entities: Readonly<Record<string, string>> = {amp: '&', lt: '<', gt: '>', quot: '"', apos: "'"}
const reference = /&(?:(amp|lt|gt|quot|apos)|#(\d{1,6}|x[\da-fA-F]{1,5}));/g

function unescaped(text: string): string | null {
  if (text.replace(reference, '').includes('&')) return null
  return text.replace(reference, (_, name: string | undefined, code: string) =>
    name === undefined ? String.fromCodePoint(Number(`0${code}`)) : (entities[name] ?? ''),
  )
}
