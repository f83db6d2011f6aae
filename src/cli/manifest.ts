/**
 * Everything that help, completion and the reference page say about the commands. The build writes it (`bin/manifest.js`). Flags
 * that every command has are stored once, because a shell reads the file at every Tab.
 */
export interface ManifestParameter {
  readonly name: string
  readonly description?: string
  readonly options?: readonly string[]
  readonly default?: unknown
  readonly required?: boolean
  readonly multiple?: boolean
  readonly hidden?: boolean
}

export interface ManifestFlag extends ManifestParameter {
  readonly char?: string
  readonly type: 'boolean' | 'option'
  /** Group in the help; only flags that every command has are grouped. */
  readonly helpGroup?: string
  readonly helpValue?: string
  readonly env?: string
  /** Whether `--no-NAME` turns the flag off. */
  readonly allowNo?: boolean
}

export interface ManifestCommand {
  /** Id such as `partitions:list`. */
  readonly id: string
  readonly summary?: string
  readonly description?: string
  readonly examples?: readonly string[]
  /** Alternative ids of the command. */
  readonly aliases?: readonly string[]
  /** Ids of earlier commands that this one has taken over. */
  readonly hiddenAliases?: readonly string[]
  readonly hidden?: boolean
  /** Whether the command refuses more words than it has arguments. */
  readonly strict?: boolean
  readonly flags: Readonly<Record<string, ManifestFlag>>
  readonly args: Readonly<Record<string, ManifestParameter>>
}

export interface Manifest {
  /** Flags of every command, unless the command has a flag with the same name. */
  readonly flags: ManifestCommand['flags']
  /** The commands, with only their own flags. */
  readonly commands: Readonly<Record<string, ManifestCommand>>
}

/** Arguments in the notation of a usage line: `[ROLE...]`. */
export function argumentNames({args, strict}: ManifestCommand): string[] {
  const all = Object.values(args)
  return all.map(({name, required, multiple}, at) => {
    const isMany = multiple === true || (strict === false && at === all.length - 1)
    const word = `${name.toUpperCase()}${isMany ? '...' : ''}`
    return required === true ? word : `[${word}]`
  })
}
