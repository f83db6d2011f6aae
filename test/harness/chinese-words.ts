import {wordsFor} from '../../src/cli/words.js'

export const chineseWords = await wordsFor(['--lang=zh'], {})
