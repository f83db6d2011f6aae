import * as fc from 'fast-check'
import {describe, expect} from 'vitest'
import {readDocumentId} from '../../src/router/document-id.js'
import {property} from '../harness/property.js'

describe('a document id', () => {
  property(
    'that is a number keeps all its digits, without an exponent',
    [fc.double({noNaN: true, noDefaultInfinity: true})],
    (value) => {
      const id = readDocumentId(value) ?? ''
      expect(id).toMatch(/^-?\d+(\.\d+)?$/)
      expect(Number(id)).toBe(value === 0 ? 0 : value)
    },
  )
})
