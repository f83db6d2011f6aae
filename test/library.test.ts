import {expect, test} from 'vitest'

type Library = typeof import('../src/index.js')

test('programs get texts as English strings', async () => {
  const built = new URL('../dist/src/index.js', import.meta.url).href
  const {loadConfig, requireConfig} = (await import(built)) as Library
  const loaded = loadConfig('[globl]\n', 'config.toml')
  expect(loaded.findings).toContainEqual({
    severity: 'warning',
    key: 'globl',
    line: 1,
    text: 'unknown name, ignored',
    hint: 'did you mean global?',
  })
  expect(() => requireConfig(loaded)).toThrow(
    expect.objectContaining({
      facts: {path: 'config.toml', faults: expect.arrayContaining([expect.objectContaining({text: 'missing'})])},
    }),
  )
})

test('an option that would be ignored is refused', async () => {
  const built = new URL('../dist/src/index.js', import.meta.url).href
  const {chooseTarget, listMeta, listNodes, listPartitions, loadConfig, startNode} = (await import(built)) as Library
  const wrong = (value: unknown) => value as never
  const sources = {named: null, flags: {}, environment: {}, inUse: null, contexts: new Map()}
  expect(chooseTarget({...sources, flags: {cluster: 'a', isReadOnly: true}}).cluster).toBe('a')
  expect(() => chooseTarget({...sources, flags: wrong({readOnly: true})})).toThrow('has no option readOnly')
  expect(() => loadConfig('', 'config.toml', wrong({strict: true}))).toThrow('has no option strict')
  await expect(listPartitions(wrong({}), wrong({node: 3}))).rejects.toThrow('listPartitions has no option node')
  await expect(listNodes(wrong({}), wrong({id: 3}))).rejects.toThrow('has no option id')
  await expect(listMeta(wrong({}), wrong('spaces'), wrong({raw: true}))).rejects.toThrow('has no option raw')
  await expect(startNode(wrong({port: 1}))).rejects.toThrow('has no option port')
})
