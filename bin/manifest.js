#!/usr/bin/env node
/**
 * Lists the commands as part of every build, so that the lists cannot be missing or outdated: `dist/manifest.json` with
 * everything that help and completion show (`src/cli/manifest.ts`), and `dist/command-names.json` with the little that
 * is needed to run a command.
 */
import {existsSync, readdirSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {Plugin} from '@oclif/core'

const root = join(import.meta.dirname, '..')
// The compiler leaves the output of a command that was moved since.
for (const path of readdirSync(join(root, 'dist', 'commands'), {recursive: true})) {
  const name = /^(.*)\.js$/.exec(path)?.[1]
  if (name !== undefined && !existsSync(join(root, 'commands', `${name}.ts`)))
    rmSync(join(root, 'dist', 'commands', path))
}

const plugin = new Plugin({root, ignoreManifest: true, errorOnManifestCreate: true, type: 'core'})
await plugin.load()
const found = Object.values(plugin.manifest.commands)
const names = {
  commands: Object.fromEntries(found.map(({id, relativePath}) => [id, relativePath.slice(2).join('/')])),
  aliases: Object.fromEntries(
    found.flatMap(({id, aliases, hiddenAliases}) => [...aliases, ...hiddenAliases].map((alias) => [alias, id])),
  ),
}
const manifest = {flags: {}, commands: {}}
for (const {id, summary, description, examples, aliases, hiddenAliases, hidden, strict, args, flags} of found) {
  const {flags: own} = await plugin.findCommand(id, {must: true})
  const isOwn = ([name]) => Object.hasOwn(own, name)
  Object.assign(manifest.flags, Object.fromEntries(Object.entries(flags).filter((each) => !isOwn(each))))
  manifest.commands[id] = {
    ...{id, summary, description, aliases, hiddenAliases, hidden, strict, args},
    examples: examples?.map((example) => example.replaceAll('<%= config.bin %>', plugin.pjson.oclif.bin)),
    flags: Object.fromEntries(Object.entries(flags).filter(isOwn)),
  }
}
writeFileSync(join(root, 'dist', 'manifest.json'), `${JSON.stringify(manifest)}\n`)
writeFileSync(join(root, 'dist', 'command-names.json'), `${JSON.stringify(names)}\n`)
