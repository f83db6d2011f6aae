#!/usr/bin/env node
/**
 * Compiles the engine's kernels from AssemblyScript to `dist/kernels.wasm`, as part of every build. The result is kept in
 * `.cache` under a hash of all that it is made from, because the compiler needs seconds.
 *
 * The module imports nothing but a shared memory of any size. It must have no static data, which every thread's instance
 * would write into that memory again.
 */
import {createHash} from 'node:crypto'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import {createRequire} from 'node:module'
import {dirname, join} from 'node:path'

const script = import.meta.filename
const root = join(dirname(script), '..')
const sources = join(root, 'src', 'engine', 'kernels')
const cache = join(root, '.cache', 'kernels')
const flags = `
  --optimizeLevel 3 --shrinkLevel 0 --noAssert --runtime stub --use abort= --enable simd,threads
  --importMemory --noExportMemory --sharedMemory --initialMemory 1 --maximumMemory 65536`
/** The ids of the sections for a start function and for data, in the binary format of WebAssembly. */
const sectionsForbidden = [8, 11]

const cached = join(cache, `${hashOfInputs()}.wasm`)
if (!existsSync(cached)) {
  const binary = await compile()
  rmSync(cache, {recursive: true, force: true})
  mkdirSync(cache, {recursive: true})
  writeFileSync(`${cached}.tmp`, binary)
  renameSync(`${cached}.tmp`, cached)
}
mkdirSync(join(root, 'dist'), {recursive: true})
copyFileSync(cached, join(root, 'dist', 'kernels.wasm'))

function hashOfInputs() {
  const names = readdirSync(sources, {recursive: true}).filter((name) => name.endsWith('.ts'))
  const compiler = createRequire(script).resolve('assemblyscript/package.json')
  const hash = createHash('sha256')
  for (const path of [script, compiler, ...names.sort().map((name) => join(sources, name))])
    hash.update(readFileSync(path))
  return hash.digest('hex').slice(0, 32)
}

async function compile() {
  const {main} = await import('assemblyscript/asc')
  let binary
  let hasWarned = false
  const {error} = await main(
    ['index.ts', '--baseDir', sources, '--outFile', 'kernels.wasm', ...flags.trim().split(/\s+/)],
    {
      stderr: process.stderr,
      reportDiagnostic: ({category}) => {
        hasWarned ||= category >= 2
      },
      writeFile: (_, content) => {
        binary = content
      },
    },
  )
  if (error !== null || hasWarned) fail(error?.message ?? 'the compiler has warned')
  if (sectionsOf(binary).some((id) => sectionsForbidden.includes(id)))
    fail(
      'they have static data or a start function: use no strings, arrays, classes or Math, and only constant globals',
    )
  return binary
}

/** After a header of 8 bytes, each section has its id, its length as LEB128, and its content. */
function sectionsOf(binary) {
  const ids = []
  for (let at = 8; at < binary.length;) {
    ids.push(binary[at++])
    let length = 0
    for (let factor = 1, hasMore = true; hasMore; factor *= 128) {
      length += (binary[at] & 127) * factor
      hasMore = binary[at++] >= 128
    }
    at += length
  }
  return ids
}

function fail(reason) {
  process.stderr.write(`cannot compile the kernels: ${reason}\n`)
  process.exit(1)
}
