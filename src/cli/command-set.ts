/**
 * The commands of the program, each loaded when it runs. The build writes two files (`bin/manifest.js`): the names, which are
 * enough to run a command, and the manifest for help and completion.
 */
import {join} from 'node:path'
import {pathToFileURL} from 'node:url'
import {systemDisk} from '../env/disk.js'
import type {KnownCommands} from './command-line.js'
import type {Completable} from './completion/completer.js'
import type {Documented} from './help/help.js'
import type {Manifest} from './manifest.js'

interface Names {
  /** Files below `dist/commands`, by command id. */
  readonly commands: Readonly<Record<string, string>>
  /** Command ids, by alias. */
  readonly aliases: Readonly<Record<string, string>>
}

interface Package {
  readonly name: string
  readonly version: string
  readonly description: string
  readonly oclif: {readonly topics: Readonly<Record<string, {readonly description: string}>>}
}

interface CommandFile {
  readonly default: {run(argv: readonly string[], commands: CommandSet, id: string): Promise<void>}
}

/** By command id. */
export type LoadedCommands = Readonly<Record<string, () => Promise<CommandFile>>>

export class CommandSet implements KnownCommands {
  readonly commands: ReadonlySet<string>
  readonly suggestions: readonly string[]

  private constructor(
    private readonly root: string,
    private readonly names: Names,
    private readonly loaded: LoadedCommands,
  ) {
    this.suggestions = Object.keys(names.commands)
    this.commands = new Set([...this.suggestions, ...Object.keys(names.aliases)])
  }

  /** `root` is the folder of package.json. */
  static async read(root: string, loaded: LoadedCommands = {}): Promise<CommandSet> {
    return new CommandSet(root, (await readJson(root, 'dist/command-names.json')) as Names, loaded)
  }

  /** `id` is one of `commands`. */
  async run(id: string, argv: readonly string[]): Promise<void> {
    const known = this.names.aliases[id] ?? id
    const path = join(this.root, 'dist', 'commands', this.names.commands[known] ?? '')
    const file: CommandFile = await (this.loaded[known]?.() ?? import(pathToFileURL(path).href))
    await file.default.run(argv, this, id)
  }

  /** The version of the package, for example `0.1.0`. */
  async packageVersion(): Promise<string> {
    return ((await readJson(this.root, 'package.json')) as Package).version
  }

  async documented(): Promise<Documented> {
    const [manifest, {name, version, description, oclif}] = (await Promise.all([
      readJson(this.root, 'dist/manifest.json'),
      readJson(this.root, 'package.json'),
    ])) as [Manifest, Package]
    const {platform, arch, version: node} = process
    return {
      about: description,
      version: `${name}/${version} ${platform}-${arch} node-${node}`,
      topics: new Map(Object.entries(oclif.topics).map(([topic, {description: meaning}]) => [topic, meaning])),
      manifest,
    }
  }

  /** Reads what completion needs, without loading any command. */
  async completable(): Promise<Omit<Completable, 'values'>> {
    const {manifest, topics} = await this.documented()
    const own = Object.values(manifest.commands)
    return {commands: own.map((command) => ({...command, flags: {...manifest.flags, ...command.flags}})), topics}
  }
}

/** Reads a file written by the build. This runs at every Tab, so it does not load the module that reads users' files. */
async function readJson(root: string, path: string): Promise<unknown> {
  return JSON.parse(new TextDecoder().decode((await systemDisk.readFile(join(root, path))) ?? undefined))
}
