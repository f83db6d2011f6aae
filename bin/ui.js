#!/usr/bin/env node
/** Builds the web page of the routers (`ui/`) into `dist/ui`, where they find it. It is part of every build. */
import {copyFileSync, mkdirSync, rmSync} from 'node:fs'
import {join} from 'node:path'
import {build} from 'esbuild'

const root = join(import.meta.dirname, '..')
const target = join(root, 'dist', 'ui')
rmSync(target, {recursive: true, force: true})
mkdirSync(target, {recursive: true})
copyFileSync(join(root, 'ui', 'index.html'), join(target, 'index.html'))
await build({
  entryPoints: {console: join(root, 'ui', 'main.tsx'), style: join(root, 'ui', 'style.css')},
  outdir: target,
  bundle: true,
  splitting: true,
  format: 'esm',
  minify: true,
  target: 'es2022',
  jsx: 'automatic',
  jsxImportSource: 'preact',
  legalComments: 'none',
  chunkNames: '[name]-[hash]',
  logLevel: 'warning',
})
