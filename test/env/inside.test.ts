import {expect, it} from 'vitest'
import {inside} from '../../src/env/files/inside.js'
import {dataCorrupt} from '../../src/errors/coded-error.js'

it.each(['engine/a', './engine/a', 'other/../engine/a'])('joins %s to its directory', (path) => {
  expect(inside('/data/1', path)).toBe('/data/1/engine/a')
})

it.each(['..', '../2/a', '/etc/a', 'engine/../../2'])('refuses %s with the error of the caller', (path) => {
  expect(() => inside('/data/1', path, dataCorrupt)).toThrow(expect.objectContaining({errorName: 'DATA_CORRUPT'}))
})
