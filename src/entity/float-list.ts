import type {Buffer} from 'node:buffer'
import {parseJson} from './json.js'

/** A list of numbers in a request, which was read as 32-bit floats because it is probably a vector. All of them are finite. */
export class FloatList {
  constructor(
    readonly floats: Float32Array,
    private readonly json: Buffer,
    private readonly from: number,
    private readonly to: number,
  ) {}

  /** Returns the value with the numbers that the client wrote, for everything but a valid vector. */
  static asWritten(value: unknown): unknown {
    return value instanceof FloatList ? parseJson(value.json.toString('latin1', value.from, value.to)) : value
  }
}
