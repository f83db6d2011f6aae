/** JSON and shell commands, written for people to read and to paste. */
import {accountName, lastingRouterUrl} from './api.js'
import {CopyButton, ScrollArea} from './parts.js'

const jsonToken = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s"{}[\],:]+/g
const lineMax = 90

/** Indents JSON, and keeps what is short or a list of numbers on one line. Numbers keep their digits. Other text stays as it is. */
export function indented(json: string): string {
  try {
    JSON.parse(json)
  } catch {
    return json
  }
  const tokens = json.match(jsonToken) ?? []
  let at = 0
  const value = (indent: string): string => {
    const first = tokens[at++] ?? ''
    if (first !== '{' && first !== '[') return tokens[at] === ':' && at++ ? `${first}: ${value(indent)}` : first
    const items: string[] = []
    while (tokens[at] !== '}' && tokens[at] !== ']') {
      items.push(value(`${indent}  `))
      if (tokens[at] === ',') at++
    }
    const last = tokens[at++]
    const line = `${first}${items.join(', ')}${last}`
    if (indent.length + line.length <= lineMax || items.every((item) => /^-?\d/.test(item))) return line
    return `${first}\n${items.map((item) => `${indent}  ${item}`).join(',\n')}\n${indent}${last}`
  }
  return value('')
}

/** The word as a shell reads it. */
export function quoted(word: string): string {
  return /^[\p{L}\p{N}_@%+=:,./-]+$/u.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
}

/** With an account, curl asks for the password. */
export function curlCommand(path: string, body: string | null): string {
  const user = accountName()
  const words = ['curl', '-sg', ...(user === null ? [] : ['-u', user]), lastingRouterUrl() + path]
  return [...words, ...(body === null ? [] : ['-d', body])].map(quoted).join(' ')
}

/** Longer texts are shown without colours, which take an element for each token. */
const colouredLengthMax = 100_000
const coloured = /("(?:[^"\\\n]|\\.)*":?|(?<=[\s[])(?:-?\d[\d.e+-]*|true|false|null)\b)/

export function CodeBlock({text, label}: {readonly text: string; readonly label: string}) {
  const parts = text.length > colouredLengthMax ? [text] : text.split(coloured)
  const kindOf = (token: string) => (token.endsWith(':') ? 'key' : token.startsWith('"') ? 'string' : 'literal')
  return (
    <div class="code">
      <CopyButton text={text} label={label} />
      <ScrollArea label={label}>
        <pre class={text.includes('\n') ? undefined : 'wrapped'}>
          {parts.map((part, at) => (at % 2 === 0 ? part : <span class={kindOf(part)}>{part}</span>))}
        </pre>
      </ScrollArea>
    </div>
  )
}
