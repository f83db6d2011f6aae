import {type Document, elementCount} from '../../entity/document.js'
import {limits} from '../../entity/limits.js'

/**
 * Splits documents into engine writes, in order. A write blocks the event loop, so it holds no more string array elements than a
 * single document may have. A larger document from an earlier version is written alone.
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
