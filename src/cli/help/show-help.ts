import {hasColors, terminalWidth, write} from '../output/output.js'
import type {Words} from '../words.js'
import {type Documented, helpPage} from './help.js'
import {pageText} from './layout.js'

/** Page width if the output is not a terminal. */
const widthDefault = 80
const widthMin = 40

/** Help for a command or a topic; null: for the program. */
export async function showHelp(id: string | null, documented: Documented, words: Words): Promise<void> {
  const page = helpPage(id, documented, words)
  const width = Math.max(widthMin, terminalWidth() ?? widthDefault)
  await write(await pageText(page, {width, colors: hasColors(process.stdout, 'auto')}))
}
