import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {packageRoot} from './package-root.js'

let compiled: WebAssembly.Module | undefined

/** The engine's kernels, which `bin/kernels.js` has built. They are read at the first call. */
export function kernelModule(): WebAssembly.Module {
  compiled ??= new WebAssembly.Module(readFileSync(join(packageRoot, 'dist', 'kernels.wasm')))
  return compiled
}
