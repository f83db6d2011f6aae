/** Whether two clusters have answered with the same document. Pure. */
import {FieldType, isNormalised} from '../../../entity/field.js'
import {stringifyJson} from '../../../entity/json.js'
import type {Space} from '../../../entity/space.js'
import type {DocumentRecord} from '../documents/read-documents.js'
import {storedValue} from '../documents/vearch-pages.js'

/** The target scales a vector again whose length is not quite 1. */
const normalisedError = 1e-5

/** A field that the source does not give, because it was added after the document, is not compared. */
export function sameDocuments({
  space_properties: properties,
}: Space): (source: DocumentRecord, target: DocumentRecord) => boolean {
  const tests = Object.entries(properties).map(([name, {field_type: type, format, nullable}]) => {
    const error = isNormalised(format) ? normalisedError : 0
    const isSameNumber = (a: unknown, b: unknown) => Math.abs(Math.fround(Number(a)) - Math.fround(Number(b))) <= error
    const isSameValue = (a: unknown, b: unknown) => a === b || storedValue(a, type) === storedValue(b, type)
    const isSameElement = type === FieldType.vector ? isSameNumber : isSameValue
    return ({[name]: a}: DocumentRecord, {[name]: b}: DocumentRecord) => {
      if (type === FieldType.json) return stringifyJson(a) === stringifyJson(b)
      if (!Array.isArray(a)) return (a === undefined && nullable !== true) || isSameValue(a, b)
      return Array.isArray(b) && a.length === b.length && a.every((element, at) => isSameElement(element, b[at]))
    }
  })
  return (source, target) => tests.every((test) => test(source, target))
}
