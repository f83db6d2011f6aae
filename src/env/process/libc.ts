/** The C library, for functions that Node.js lacks. */
import type {DynamicLibrary} from 'node:ffi'
import {withoutWarnings} from './warnings.js'

let library: DynamicLibrary | undefined

/** Throws if Node.js was built or started without `node:ffi`. */
export function libc(): DynamicLibrary {
  library ??= withoutWarnings(() => process.getBuiltinModule('node:ffi').dlopen(null).lib)
  return library
}
