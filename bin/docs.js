#!/usr/bin/env node
/**
 * Writes the generated parts of the pages under `docs/`: the contents of long pages, and the references that follow from the
 * source. Tests compare the pages with their sources.
 */
import {readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {referencePage} from '../dist/bin/manual/command-reference.js'
import {withConfigurationKeys} from '../dist/bin/manual/configuration-reference.js'
import {withLimits} from '../dist/bin/manual/limit-reference.js'
import {withMetrics} from '../dist/bin/manual/metric-reference.js'
import {withContents} from '../dist/bin/manual/page-contents.js'
import {withVearchCommands} from '../dist/bin/manual/vearch-reference.js'

const root = join(import.meta.dirname, '..')
const manifest = JSON.parse(readFileSync(join(root, 'dist', 'manifest.json'), 'utf8'))
const references = {
  'commands.md': () => referencePage(manifest),
  'configuration-keys.md': withConfigurationKeys,
  'metrics.md': withMetrics,
  'rest.md': withLimits,
  'vearch.md': (page) => withVearchCommands(page, manifest),
}

for (const name of readdirSync(join(root, 'docs')).filter((each) => each.endsWith('.md'))) {
  const path = join(root, 'docs', name)
  const page = readFileSync(path, 'utf8')
  writeFileSync(path, withContents(references[name]?.(page) ?? page))
}
