import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {packageRoot} from './package-root.js'

let binary: Uint8Array | undefined
let compiled: WebAssembly.Module | undefined

/** The kernels, which `bin/kernels.js` has built. A server reads them at its start, for the reason in `threads.ts`. */
export function readKernels(): Uint8Array {
  binary ??= readFileSync(join(packageRoot, 'dist', 'kernels.wasm'))
  return binary
}

/** Compiles the kernels at the first call. */
export function kernelModule(): WebAssembly.Module {
  compiled ??= new WebAssembly.Module(readKernels())
  return compiled
}
