/** The settings of a view are parameters of the address. A link may be old or damaged, so the view says what it cannot use. */
import {setParameters, useAddress} from '../address.js'
import {parseExactly} from '../api.js'
import {t} from '../words.js'

interface Fault {
  readonly text: string
  /** The part of the value that is applied. */
  readonly rest?: string
}

export class Settings {
  /** By parameter. Each has one until it is read. */
  readonly faults = new Map<string, Fault>()

  constructor(private readonly parameters: URLSearchParams) {
    for (const [name, value] of parameters) {
      const part = `${name}=${value.length > 80 ? `${value.slice(0, 80)}…` : value}`
      this.faults.set(name, {text: t('This part of the address is not valid here, and is not applied: {part}', {part})})
    }
  }

  /** Undefined if the parameter is absent, or if `parse` returns that to refuse it. */
  read<T>(name: string, parse: (text: string) => T | undefined): T | undefined {
    const text = this.parameters.get(name)
    const value = text ? parse(text) : undefined
    if (!text || value !== undefined) this.faults.delete(name)
    return value
  }

  text(name: string): string {
    return this.read(name, String) ?? ''
  }

  count(name: string, max: number): number | undefined {
    return this.read(name, (text) => (/^[1-9]\d*$/.test(text) && Number(text) <= max ? Number(text) : undefined))
  }

  /** A JSON list of conditions, each beginning with its field. Those that do not fit the space are left out. */
  conditions<T extends readonly [string, ...unknown[]]>(
    name: string,
    isItem: (item: unknown) => item is T,
    fits: (item: T) => boolean,
  ): readonly T[] {
    const parse = (text: string) => {
      try {
        const list = parseExactly(text)
        return Array.isArray(list) && list.every(isItem) ? list : undefined
      } catch {
        return undefined
      }
    }
    const all = this.read(name, parse) ?? []
    const fitting = all.filter(fits)
    const names = [...new Set(all.filter((item) => !fits(item)).map(([field]) => `"${field}"`))].join(', ')
    if (names !== '') {
      const text = t('The filter on {names} is not applied: the space has no indexed field of that name and type.', {
        names,
      })
      this.faults.set(name, {text, rest: fitting.length === 0 ? '' : JSON.stringify(fitting)})
    }
    return fitting
  }

  field<T extends {readonly name: string}>(name: string, fields: readonly T[]): T | undefined {
    const named = this.text(name)
    const field = fields.find((each) => each.name === named)
    if (named !== '' && field === undefined)
      this.faults.set(name, {
        text: t('The address names "{name}", but the space has no such field for this view.', {name: named}),
      })
    return field
  }
}

export function useSettings(): Settings {
  return new Settings(useAddress().parameters)
}

export function SettingFaults({settings: {faults}}: {readonly settings: Settings}) {
  if (faults.size === 0) return null
  const mended = Object.fromEntries([...faults].map(([name, {rest = ''}]) => [name, rest]))
  return (
    <div class="card">
      {[...faults].map(([name, {text}]) => (
        <p key={name} class="failure" role="alert">
          {text}
        </p>
      ))}
      <button type="button" onClick={() => setParameters(mended)}>
        {t('Remove from the address')}
      </button>
    </div>
  )
}
