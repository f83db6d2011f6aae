import {expect, test} from 'vitest'
import {analyserNamed} from '../../../src/engine/text/analysers.js'
import {placeFinder, wordsTest} from '../../../src/engine/text/word-tests.js'
import type {AnalyserName} from '../../../src/entity/field.js'

const has = (
  analyser: AnalyserName,
  text: string,
  value: string,
  operator: 'HAS ALL WORDS' | 'HAS PHRASE' = 'HAS ALL WORDS',
) => wordsTest({field: 'text', operator, value, analyser})(text)

test.each<[AnalyserName, string, string]>([
  ['standard', 'Łódź', 'lodz'],
  ['standard', 'Tromsø', 'tromso'],
  ['standard', 'Straße', 'STRASSE'],
  ['standard', 'cœur', 'coeur'],
  ['standard', 'كَتَبَ', 'كتب'],
  ['standard', 'שָׁלוֹם', 'שלום'],
  ['standard', '학교에서는 고양이가 책을', '학교 고양이 책'],
  ['english', 'restoring', 'restore'],
  ['arabic', 'الكتاب', 'كتاب'],
  ['danish', 'bøgerne', 'bøger'],
  ['dutch', 'boeken', 'boek'],
  ['finnish', 'talossa', 'talo'],
  ['french', 'restaurées', 'restaurer'],
  ['german', 'Häuser', 'Haus'],
  ['hungarian', 'házban', 'ház'],
  ['italian', 'gatti', 'gatto'],
  ['norwegian', 'bilene', 'bil'],
  ['portuguese', 'livros', 'livro'],
  ['romanian', 'studentului', 'student'],
  ['russian', 'книгами', 'книги'],
  ['spanish', 'libros', 'libro'],
  ['swedish', 'bilarna', 'bil'],
  ['turkish', 'kitaplar', 'kitap'],
])('%s finds %s by %s, and basic does not', (analyser, text, query) => {
  expect([has(analyser, text, query), has('basic', text, query)]).toEqual([true, false])
})

test('a Korean noun keeps a syllable that cannot be its particle', () => {
  expect(analyserNamed('standard').words('사과 사과를 사이')).toEqual(['사과', '사과', '사이'])
})

test.each([
  ['see ERR-42.', 'err-42'],
  ['at 10.0.3.7:80', '10.0.3.7'],
  ['in C++, too', 'c++'],
  ['load_user_table.py', 'load_user_table'],
])('%s has the whole of %s', (text, word) => {
  expect(analyserNamed('english').words(text)).toContain(word)
})

test.each<[string, string, boolean]>([
  ['猫が好きです', '猫が好き', true],
  ['東京に行きました', '東京に行き', true],
  ['中华人民共和国成立了', '人民共和国', true],
  ['中华人民共和国成立于一九四九年', '成立于一九', true],
  ['我是中国人民的儿子', '中国人', true],
  ['ERR 42 and ERR-421', 'ERR-42', false],
  ['an example, com', 'example.com', false],
  ['a C# developer', 'C++ developer', false],
])('whether %s has the phrase %s: %s', (text, phrase, isFound) => {
  expect(has('standard', text, phrase, 'HAS PHRASE')).toBe(isFound)
})

test('a phrase has its words in a row', () => {
  const phrases = ['42 code', 'code 42', '大学 的', '的 大学', '']
  expect(phrases.map((phrase) => has('standard', 'ERR-42 code 清华大学的书', phrase, 'HAS PHRASE'))).toEqual([
    true,
    false,
    true,
    false,
    false,
  ])
})

test.each<[string, string, string[]]>([
  ['restore', 'Restoring, 😀 restored-twice', ['Restoring', 'restored']],
  ['大学', '在清华大学读书', ['大学']],
  ['c++ lodz', 'C++ in Łódź', ['C++', 'Łódź']],
])('%s is marked in %s', (query, text, marked) => {
  expect(placeFinder(query, 'english')(text).map(([from, to]) => [...text].slice(from, to).join(''))).toEqual(marked)
})

test.each<[AnalyserName, string, string, string]>([
  ['english', 'cooperation', 'in co\u00adop\u00aderation with', 'co\u00adop\u00aderation'],
  ['english', 'ration cooperation', 'co\u00adope\u00adration', 'co\u00adope\u00adration'],
  ['basic', 'op', 'co\u00adop', 'op'],
  ['basic', 'ガス', 'a ｶﾞｽ b', 'ｶﾞｽ'],
  ['standard', 'パン', 'a ﾊﾟﾝ b', 'ﾊﾟﾝ'],
  ['standard', 'キー', 'a ｷｰ b', 'ｷｰ'],
  ['standard', 'ガス', 'a カ\u3099ス b', 'カ\u3099ス'],
])('%s marks %s where it finds it in %s', (name, query, text, marked) => {
  expect(wordsTest({field: 'text', operator: 'HAS ANY WORD', value: query, analyser: name})(text)).toBe(true)
  expect(placeFinder(query, name)(text).map(([from, to]) => text.slice(from, to))).toEqual([marked])
})
