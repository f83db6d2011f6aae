import stringWidth from 'string-width'
import {expect, test} from 'vitest'
import {textWidths} from '../../src/cli/output/text-width.js'

test('textWidths returns the same width as the string-width library for every character of the basic plane', async () => {
  const codes = Array.from({length: 0x1_0000}, (_, code) => code).filter((code) => code < 0xd800 || code > 0xdfff)
  const wrong: string[] = []
  for (const sign of codes.map((code) => String.fromCharCode(code))) {
    const widthOf = await textWidths([sign])
    if (widthOf(sign) !== stringWidth(sign)) wrong.push(sign)
  }
  expect(wrong).toEqual([])
})
