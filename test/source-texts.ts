/** Finds the texts for people in the sources, with the parser of the test runner. */
import {readdir, readFile} from 'node:fs/promises'
import {join} from 'node:path'
import {parseAst} from 'vitest/node'

type Syntax = Readonly<Record<string, unknown>> & {readonly type: string}

const root = join(import.meta.dirname, '..')

/** Calls `visit` with every node of the files in `src` and `commands` that match. */
async function visitSources(containing: RegExp, visit: (node: Syntax) => void): Promise<void> {
  for (const top of ['src', 'commands']) {
    for (const file of await readdir(join(root, top), {recursive: true})) {
      const text = file.endsWith('.ts') ? await readFile(join(root, top, file), 'utf8') : ''
      if (containing.test(text)) visitTree(parseAst(text, {lang: 'ts'}), visit)
    }
  }
}

function visitTree(tree: unknown, visit: (node: Syntax) => void): void {
  if (typeof tree !== 'object' || tree === null) return
  if ('type' in tree && typeof tree.type === 'string') visit(tree as Syntax)
  for (const child of Object.values(tree)) visitTree(child, visit)
}

/** Every message with its text, as `texts({id: 'text'})` defines it. */
export async function definedMessages(): Promise<[id: string, text: string][]> {
  const found: [string, string][] = []
  await visitSources(/texts\(\{/, ({type, callee, arguments: defined}) => {
    if (type !== 'CallExpression' || (callee as Syntax).name !== 'texts') return
    visitTree(defined, (node) => {
      if (node.type !== 'Property') return
      const {name, value: quoted} = node.key as Syntax
      found.push([String(name ?? quoted), String((node.value as Syntax).value)])
    })
  })
  return found
}

/** The templates of all texts that are tagged as `sentence` or `say`. */
export async function sentenceTemplates(): Promise<Set<string>> {
  const found = new Set<string>()
  await visitSources(/\b(?:sentence|say)`/, ({type, tag, quasi}) => {
    if (type !== 'TaggedTemplateExpression' || !['sentence', 'say'].includes(String((tag as Syntax).name))) return
    const {quasis} = quasi as {quasis: readonly {value: {cooked: string}}[]}
    found.add(quasis.map(({value}) => value.cooked).join('{}'))
  })
  return found
}
