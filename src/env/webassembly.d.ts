/** The part of WebAssembly that the engine uses. TypeScript declares it only together with the interfaces of browsers. */
// biome-ignore lint/style/noNamespace: the platform has this namespace
declare namespace WebAssembly {
  interface Module {
    readonly [Symbol.toStringTag]: 'WebAssembly.Module'
  }
  interface Memory {
    readonly buffer: SharedArrayBuffer
  }
  type Exports = Record<string, unknown>

  const Module: new (binary: Uint8Array) => Module
  const Memory: new (pages: {initial: number; maximum: number; shared: true}) => Memory
  const Instance: new (module: Module, imports: {env: {memory: Memory}}) => {readonly exports: Exports}
  const RuntimeError: ErrorConstructor
}
