/** The form in which the log stores entries. */
import * as fc from 'fast-check'
import {describe, expect} from 'vitest'
import {decodeEntry, encodeEntry} from '../../../src/raftstore/group/entry-payload.js'
import {property} from '../../harness/property.js'
import {anyEntry, anyMembership} from '../../harness/raft-values.js'

describe('an entry in the log', () => {
  property('is decoded to the same entry', [anyEntry], (entry) => {
    expect(decodeEntry(encodeEntry(entry))).toEqual(entry)
  })

  property(
    'is refused as corrupt if it is damaged, or decoded to another entry with the same index',
    [anyMembership, fc.nat(), fc.nat(255)],
    (membership, at, byte) => {
      const logged = encodeEntry({kind: 'membership', index: 7, term: 2, membership})
      const payload = Uint8Array.from(logged.payload)
      payload[at % payload.length] = byte
      try {
        const {index, term, kind} = decodeEntry({...logged, payload})
        expect({index, term}).toEqual({index: 7, term: 2})
        expect(kind).toBe(payload[0] === 0 ? 'membership' : 'command')
      } catch (thrown) {
        expect(thrown).toMatchObject({errorName: 'DATA_CORRUPT'})
      }
    },
  )
})
