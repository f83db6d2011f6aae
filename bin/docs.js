#!/usr/bin/env node
/**
 * Writes the generated parts of the pages under `docs/`: `commands.md` from the manifest of the commands, the tables of
 * keys in `configuration.md` from the schema of the configuration, the metrics in `metrics.md`, the limits in
 * `documents.md`, and the commands in `vearch.md`. Tests compare the pages with their sources.
 */
import {mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {fileURLToPath} from 'node:url'
import {withConfigurationKeys} from '../dist/src/cli/help/configuration-reference.js'
import {referencePage} from '../dist/src/cli/help/reference.js'
import {withVearchCommands} from '../dist/src/cli/help/vearch-reference.js'
import {withLimits} from '../dist/src/entity/limits.js'
import {withMetrics} from '../dist/src/metrics/reference.js'

const root = join(dirname(fileURLToPath(import.meta.url)), '..')
const manifest = JSON.parse(readFileSync(join(root, 'dist', 'manifest.json'), 'utf8'))
mkdirSync(join(root, 'docs'), {recursive: true})
writeFileSync(join(root, 'docs', 'commands.md'), referencePage(manifest))

const configuration = join(root, 'docs', 'configuration.md')
writeFileSync(configuration, withConfigurationKeys(readFileSync(configuration, 'utf8')))

const metrics = join(root, 'docs', 'metrics.md')
writeFileSync(metrics, withMetrics(readFileSync(metrics, 'utf8')))

const documents = join(root, 'docs', 'documents.md')
writeFileSync(documents, withLimits(readFileSync(documents, 'utf8')))

const vearch = join(root, 'docs', 'vearch.md')
writeFileSync(vearch, withVearchCommands(readFileSync(vearch, 'utf8'), manifest))
