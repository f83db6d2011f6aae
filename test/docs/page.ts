import {anchorsOf} from '../../bin/manual/page-contents.js'

/** A page of Markdown as GitHub shows it: where a link may lead within it, and where its own links lead. */
export interface Page {
  readonly anchors: ReadonlySet<string>
  /** As they are written, in order. */
  readonly links: readonly string[]
}

export function readPage(markdown: string): Page {
  const text = markdown.replace(/^ *(```|~~~).*?^ *\1 *$/gms, '').replace(/<!--.*?-->/gs, '')
  const headings = [...text.matchAll(/^#{1,6} +(.+?) *#* *$/gm)].map(([, heading = '']) => heading)
  const named = [...text.matchAll(/<a (?:id|name)="([^"]+)"/g)].map(([, name = '']) => name)
  // `[text](target)` in code is code
  const prose = text.replace(/(`+)[^`].*?\1/g, 'code')
  const inline = [...prose.matchAll(/\]\(<?([^\s)>]+)>?(?: +"[^"]*")?\)/g)]
  const defined = [...prose.matchAll(/^ {0,3}\[[^\]]+\]: *<?([^\s>]+)/gm)]
  const html = [...prose.matchAll(/<(?:a|img) [^>]*?(?:href|src)="([^"]+)"/g)]
  const links = [...inline, ...defined, ...html].map(([, target = '']) => target)
  return {anchors: new Set([...anchorsOf(headings), ...named]), links}
}
