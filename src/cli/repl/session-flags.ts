/** Flags that the session adds to each line: those it was started with, as changed by `.use`, `.set` and `.read-only`. */
import type {Contexts} from '../../admin/session/contexts/contexts.js'
import type {Target} from '../../admin/session/contexts/target.js'
import {type CarriedFlags, isOfTarget} from '../flags/carried-flags.js'
import {globalFlags, globalSwitches} from '../flags/global-flags.js'
import {targetOf} from '../flags/target-flags.js'
import {parse} from '../parameters/parse.js'

export class SessionFlags {
  constructor(
    public all: CarriedFlags,
    private readonly contexts: Contexts,
  ) {}

  /**
   * Switches this session to another context; '' is the current context of all sessions. Errors: NOT_FOUND, CONFIG_ERROR; then
   * nothing changes.
   */
  async use(context: string): Promise<void> {
    const others = [...this.all].filter(([name]) => !isOfTarget(name))
    await this.#change(new Map(context === '' ? others : [...others, ['context', [`--context=${context}`]]]))
  }

  /** Sets a flag; an empty value removes it. Errors: USAGE; then nothing changes. */
  async set(name: string, value: string): Promise<void> {
    const changed = new Map(this.all)
    changed.delete(name)
    const isSwitch = globalSwitches.has(name)
    const isOff = value === '' || value === 'off' || (isSwitch && value === 'false')
    if (!isOff) changed.set(name, [isSwitch && /^(?:on|true)$/.test(value) ? `--${name}` : `--${name}=${value}`])
    await this.#change(changed)
  }

  async #change(changed: CarriedFlags): Promise<void> {
    await this.target(changed)
    this.all = changed
  }

  /** The target of a line without flags of its own. Errors: NOT_FOUND, CONFIG_ERROR. */
  async target(flags = this.all): Promise<Target> {
    const words = [...flags.values()].flat()
    const {flags: globals, typed} = await parse(words, {flags: globalFlags, args: {}, strict: true})
    return targetOf(globals as Parameters<typeof targetOf>[0], typed, this.contexts)
  }
}
