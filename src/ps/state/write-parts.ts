import {type Document, elementCount} from '../../entity/document.js'
import {limits} from '../../entity/limits.js'

/**
 * Divides documents into the calls that write them, in order. A call blocks the event loop, so one has no more strings in
 * arrays than a single document may have. A document of an earlier version that has more is written alone.
 */
export function writeParts<Written extends Document>(documents: Iterable<Written>): Written[][] {
  const parts: Written[][] = []
  let elements = 0
  for (const document of documents) {
    const count = elementCount(document)
    const last = parts.at(-1)
    elements += count
    if (last !== undefined && elements <= limits.elements.max) last.push(document)
    else {
      parts.push([document])
      elements = count
    }
  }
  return parts
}
