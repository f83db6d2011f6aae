/**
 * The operator's contexts: the content of `contexts.toml`, the context in use, and the previous one (`context use -`).
 *
 * The choice is stored apart from that file, in the state directory, so that using another context does not change a
 * file that the operator wrote. Protection and read-only mode apply to this tool only; other access is restricted by
 * etcd's own users and roles.
 */

import {homedir} from 'node:os'
import {dirname, join, resolve} from 'node:path'
import {baseDirectory} from '../../../config/base-directory.js'
import {type Context, contextFiles} from '../../../config/context.js'
import {sentence} from '../../../entity/sentence.js'
import type {Disk} from '../../../env/disk.js'
import {writePrivately} from '../../../env/files/private-file.js'
import {notFound, refused} from '../../../errors/coded-error.js'
import {stateDirectory} from '../changes/journal.js'
import type {Listing} from '../listing.js'
import {objectOrNull} from '../loose-json.js'
import {requireContext, type TargetFields, targetFields} from './target.js'

type Environment = Readonly<Record<string, string | undefined>>

export interface ContextRow extends Context {
  readonly name: string
  readonly inUse: boolean
}

export interface ContextField {
  readonly key: string
  readonly value: unknown
}

interface Choice {
  readonly current: string | null
  readonly previous: string | null
}

/** About four seconds. */
const lockAttempts = 200

export class Contexts {
  readonly path: string
  readonly #choicePath: string
  /** The files that a dry run would have written, by path. */
  readonly #unwritten = new Map<string, string>()

  constructor(
    private readonly disk: Disk,
    private readonly environment: Environment,
    /** If true, files are not written; later reads of this object return what would have been written. */
    private readonly isDryRun = false,
  ) {
    this.path = join(baseDirectory(environment, 'XDG_CONFIG_HOME'), 'vearchctl', 'contexts.toml')
    this.#choicePath = join(stateDirectory(environment), 'context.json')
  }

  /** By name, in the order of the file. Errors: CONFIG_ERROR. */
  async all(): Promise<ReadonlyMap<string, Context>> {
    const text = await this.text()
    if (text === '') return new Map()
    return (await import('../../../config/contexts.js')).parseContexts(text, this.path)
  }

  /** The text of the file; empty if it does not exist. */
  async text(): Promise<string> {
    return (await this.#read(this.path)) ?? ''
  }

  /** The target fields that each context sets. */
  async targets(): Promise<ReadonlyMap<string, TargetFields>> {
    return new Map([...(await this.all())].map(([name, context]) => [name, this.#fields(context)]))
  }

  /** The name of the context in use, or null. The context itself may have been deleted. */
  async inUse(): Promise<string | null> {
    return this.environment.VEARCHCTL_CONTEXT || (await this.#choice()).current
  }

  async list(): Promise<Listing<ContextRow>> {
    const [all, inUse] = await Promise.all([this.all(), this.inUse()])
    const rows = [...all].map(([name, context]) => ({name, inUse: name === inUse, ...context}))
    return {rows, source: this.path, warnings: []}
  }

  /** Shows the named context, or the one in use. Errors: NOT_FOUND. */
  async show(name: string | null): Promise<Listing<ContextField>> {
    const [all, inUse] = await Promise.all([this.all(), this.inUse()])
    const wanted = name ?? inUse
    if (wanted === null) throw notFound(sentence`no context is selected`, 'vearchctl context use NAME')
    const rows = Object.entries({name: wanted, ...requireContext(all, wanted)}).map(([key, value]) => ({key, value}))
    return {rows, source: this.path, warnings: []}
  }

  /** `-` selects the previous context. Returns the name of the selected one. Errors: NOT_FOUND. */
  async use(asked: string): Promise<string> {
    const {current, previous} = await this.#choice()
    const name = asked === '-' ? previous : asked
    if (name === null) throw notFound(sentence`there is no previous context`)
    requireContext(await this.all(), name)
    await this.#choose({current: name, previous: name === current ? previous : current})
    return name
  }

  /** Errors: GUARD_FAILED if a context with that name exists. */
  async create(name: string, context: Context): Promise<void> {
    const {requireContextName, withContext} = await import('../../../config/contexts.js')
    requireContextName(name)
    await this.#change(async () => {
      if ((await this.all()).has(name))
        throw refused(sentence`context ${name} already exists`, 'vearchctl context edit')
      return withContext(await this.text(), name, context)
    })
  }

  /** Errors: NOT_FOUND; GUARD_FAILED if the context is not written as a table with a header. */
  async delete(name: string): Promise<void> {
    const {parseContexts, withoutContext} = await import('../../../config/contexts.js')
    await this.#change(async () => {
      requireContext(await this.all(), name)
      const text = withoutContext(await this.text(), name)
      if (!parseContexts(text, this.path).has(name)) return text
      throw refused(sentence`context ${name} has no header of its own, so delete it by hand`, 'vearchctl context edit')
    })
    const {current, previous} = await this.#choice()
    const unlessDeleted = (chosen: string | null) => (chosen === name ? null : chosen)
    await this.#choose({current: unlessDeleted(current), previous: unlessDeleted(previous)})
  }

  /** No other command changes the file between the reads of `changed` and the write of its result. */
  async #change(changed: () => Promise<string>): Promise<void> {
    const {lockDirectory} = await import('../../../env/process/directory-lock.js')
    const lock = this.isDryRun ? null : await lockDirectory(dirname(this.path), lockAttempts)
    try {
      await this.#write(this.path, await changed())
    } finally {
      await lock?.release()
    }
  }

  async #choice(): Promise<Choice> {
    // The choice is easy to repeat, so a damaged file must not make commands fail.
    const stored: Partial<Choice> | null = objectOrNull(await this.#read(this.#choicePath))
    return {current: stored?.current ?? null, previous: stored?.previous ?? null}
  }

  #choose(choice: Choice): Promise<void> {
    return this.#write(this.#choicePath, `${JSON.stringify(choice)}\n`)
  }

  async #read(path: string): Promise<string | null> {
    const unwritten = this.#unwritten.get(path)
    if (unwritten !== undefined) return unwritten
    const bytes = await this.disk.readFile(path)
    return bytes === null ? null : (await import('../text-file.js')).textFromBytes(bytes, path)
  }

  async #write(path: string, text: string): Promise<void> {
    if (this.isDryRun) this.#unwritten.set(path, text)
    else await writePrivately(path, text)
  }

  #fields(context: Context): TargetFields {
    const files = Object.fromEntries(contextFiles.map((key) => [key, this.#file(context[key])]))
    return {...targetFields({...context, ...files}), isProtected: context.protected, language: context.lang}
  }

  /** `~` is the home directory. Other relative paths are relative to the directory of `contexts.toml`. */
  #file(path: string | undefined): string | undefined {
    if (path === undefined) return undefined
    return path.startsWith('~/') ? join(homedir(), path.slice(2)) : resolve(dirname(this.path), path)
  }
}
