import type {Buffer} from 'node:buffer'
import {parseJson} from './json.js'

/** A list of numbers or a base64 string in a request, read as 32-bit floats because it is probably a vector. All of them are finite. */
export class FloatList {
  constructor(
    readonly floats: Float32Array,
    private readonly json: Buffer,
    private readonly from: number,
    private readonly to: number,
  ) {}

  /** Returns the value as the client wrote it, for everything but a valid vector. */
  static asWritten(value: unknown): unknown {
    return value instanceof FloatList ? parseJson(value.json.toString('latin1', value.from, value.to)) : value
  }
}
