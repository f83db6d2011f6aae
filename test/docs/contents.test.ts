import {readdirSync, readFileSync} from 'node:fs'
import {expect, test} from 'vitest'
import {withContents} from '../../bin/manual/page-contents.js'

const place = '<!-- generated: contents -->'

test.each(readdirSync('docs').filter((name) => name.endsWith('.md')))('%s has its contents (npm run docs)', (name) => {
  const page = readFileSync(`docs/${name}`, 'utf8')
  expect(page).toBe(withContents(page))
})

test('the contents have an item for each chapter, with its sections and nothing of code', () => {
  const text = '## Keys\n### `a` or b\n#### Deeper\n### Keys\n```sh\n## comment\n```\n## End\n'
  expect(withContents(`# Page\n${place}\n<!-- end -->\n${text}`)).toBe(
    `# Page\n${place}\n\n- [Keys](#keys):\n  [\`a\` or b](#a-or-b) ·\n  [Keys](#keys-1)\n- [End](#end)\n\n<!-- end -->\n${text}`,
  )
})
