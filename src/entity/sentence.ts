/**
 * A sentence for people that can be shown in other languages: its template and the values in it. Programs, logs and clients get the
 * finished English text, which `toString` and `toJSON` return.
 *
 *     sentence`node ${id} is not registered`
 *
 * has the template `node {} is not registered`. A translation is an entry for the template, such as `节点 {0} 未注册`, in
 * `src/chinese`.
 */
export class Sentence {
  /** `parts` are the texts before, between and behind the values. A value that is a sentence is translated too. */
  constructor(
    readonly parts: readonly string[],
    readonly values: readonly Text[] = [],
  ) {}

  get template(): string {
    return this.parts.join('{}')
  }

  toString(): string {
    return this.parts.map((part, at) => (at === 0 ? part : `${this.values[at - 1]}${part}`)).join('')
  }

  toJSON(): string {
    return this.toString()
  }
}

/** What people read. A plain string is shown as it is in every language. */
export type Text = string | Sentence

type Value = Text | number | bigint | boolean | null | undefined

export function sentence(parts: readonly string[], ...values: readonly Value[]): Sentence {
  return new Sentence(
    parts,
    values.map((value) => (value instanceof Sentence ? value : String(value))),
  )
}

/** The first `lengthMax` characters of a text, and `…` if it has more. */
export function shortened(text: string, lengthMax: number): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text
}

/** Puts texts together that are translated one by one. */
export function joined(texts: readonly Text[], separator: string): Sentence {
  return new Sentence(texts.length === 0 ? [''] : ['', ...texts.slice(1).map(() => separator), ''], texts)
}
