import {tolerating} from '../../../errors/coded-error.js'
import type {MetaReading} from '../../../meta/reading.js'
import type {Session} from '../../session/session.js'

/**
 * Reads the metadata at the oldest revision from `from` on that the store has not compacted. The binary search needs
 * about twenty reads of one key for a million revisions.
 */
export async function oldestReading(
  session: Session,
  {from, to}: {readonly from: number; readonly to: number},
): Promise<MetaReading> {
  let [low, high] = [from, to]
  while (low < high) {
    const middle = low + Math.floor((high - low) / 2)
    // `from` is tried first, because usually nothing has been compacted.
    const tried = low === from && high === to ? from : middle
    if (await isThere(await session.readingAt(tried))) high = tried
    else low = tried + 1
  }
  return session.readingAt(low)
}

async function isThere(reading: MetaReading): Promise<boolean> {
  return reading.get(reading.keys.sequence('node')).then(() => true, tolerating('META_COMPACTED', false))
}
