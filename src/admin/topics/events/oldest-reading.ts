import {tolerating} from '../../../errors/coded-error.js'
import type {MetaReading} from '../../../meta/reading.js'
import {lastBefore} from '../../session/revision-at.js'
import type {Session} from '../../session/session.js'

/**
 * Reads the metadata at the oldest revision from `from` on that the store has not compacted. The binary search needs
 * about twenty reads of one key for a million revisions.
 */
export async function oldestReading(
  session: Session,
  {from, to}: {readonly from: number; readonly to: number},
): Promise<MetaReading> {
  const isKept = async (revision: number) => {
    const reading = await session.readingAt(revision)
    return reading.get(reading.keys.sequence('node')).then(() => true, tolerating('META_COMPACTED', false))
  }
  // Usually nothing has been compacted.
  const isWhole = from >= to || (await isKept(from))
  return session.readingAt(isWhole ? from : 1 + (await lastBefore(from, to - 1, isKept)))
}
