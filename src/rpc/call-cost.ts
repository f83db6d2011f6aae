/** Estimates the cost of a call to one partition. Routers and servers let large calls give way to small reads. */
import {type Filter, isGroup} from '../entity/document.js'

/** The keys of a call that decide its cost. */
export interface ReadSize {
  readonly queries?: number
  readonly topK?: number
  readonly limit?: number
  readonly offset?: number
  readonly filter?: Filter | null
  readonly isPiece?: boolean
}

/** The unit of cost is one document in the answer. */
const [queryCost, conditionCost] = [20, 5]
const largeFrom = 500
/** Writing this many documents holds the server's thread for more than a millisecond. */
const largeWriteFrom = 50

export function isLargeRead({queries = 1, topK = 0, limit = 0, offset = 0, filter, isPiece}: ReadSize): boolean {
  return isPiece === true || queries * (queryCost + topK + limit + offset + (filter ? costOf(filter) : 0)) >= largeFrom
}

export function isLargeWrite(documents: number): boolean {
  return documents >= largeWriteFrom
}

function costOf({conditions}: Filter): number {
  let cost = 0
  for (const part of conditions)
    cost += isGroup(part) ? costOf(part) : conditionCost + (Array.isArray(part.value) ? part.value.length : 0)
  return cost
}
