import type {Text} from '../../../entity/sentence.js'

/** Why a cell cannot be the value of its field. */
export class CellFault extends Error {
  constructor(readonly reason: Text) {
    super(String(reason))
  }
}
