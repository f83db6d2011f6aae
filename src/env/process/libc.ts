/** Functions of glibc for which Node.js has none. */
import {createRequire} from 'node:module'
import {join} from 'node:path'
import type * as Koffi from 'koffi'
import {packageRoot} from './package-root.js'

/** `declaration` is in C. Throws if the optional package `koffi` is missing, or the C library is not glibc. */
export function libcFunction(declaration: string) {
  const koffi: typeof Koffi = createRequire(join(packageRoot, 'package.json'))('koffi')
  return koffi.load('libc.so.6').func(declaration)
}
