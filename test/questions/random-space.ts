/** Random fields, values and filters, and the documents that a space must have after writes and changes of its fields. */
import type {SeededRandom} from '../harness/random.js'
import type {Part, Stored} from './reference.js'

export interface Field {
  readonly name: string
  readonly type: string
  readonly nullable?: boolean
  readonly dimension?: number
  readonly index?: object
}

const long = 'x'.repeat(130)
const texts = ['', 'a', 'ab', 'b"\\', '中文', '\0a', `${long}a`, `${long}b`]
const numbers = [-3, 0, 1, 2, 7]
const zeros: Record<string, unknown> = {string: '', string_array: [''], bool: false}
const paths = ['', '.a', '.b', '.a.b', `.${long}`]
const names: Record<string, string> = {
  ...{n: 'integer', big: 'long', real: 'double', s: 'string', tags: 'string_array', flag: 'bool'},
  ...{meta: 'json', meta2: 'json', words: 'string', extra: 'vector'},
}

export class RandomSpace {
  fields: Field[] = []
  readonly documents = new Map<string, Stored>()

  constructor(private readonly random: SeededRandom) {
    for (let count = 0; count < 6; count++) this.addField()
  }

  #times<T>(countMax: number, make: () => T): T[] {
    return Array.from({length: this.random.below(countMax + 1)}, make)
  }

  addField(): Field | null {
    const free = Object.keys(names).filter((name) => !this.fields.some((field) => field.name === name))
    if (free.length === 0) return null
    const name = this.random.pick(free)
    const type = names[name] ?? ''
    const nullable = type === 'json' || type === 'vector' || this.random.below(2) === 0
    const index = {name, type: type === 'vector' ? 'FLAT' : name === 'words' ? 'FTS' : 'INVERTED'}
    const field = {name, type, nullable, index, ...(type === 'vector' ? {dimension: 2} : {})}
    this.fields.push(field)
    if (type !== 'vector')
      for (const [id, one] of this.documents) this.documents.set(id, {...one, [name]: this.#unset(field)})
    return field
  }

  dropField(): string {
    const {name} = this.random.pick(this.fields)
    this.fields = this.fields.filter((field) => field.name !== name)
    for (const [id, {[name]: _, ...others}] of this.documents) this.documents.set(id, others as Stored)
    return name
  }

  widenField(): Field | null {
    const field = this.fields.find(({type}) => type === 'integer' || type === 'long')
    if (field === undefined) return null
    const wider = {...field, type: field.type === 'integer' ? this.random.pick(['long', 'double']) : 'double'}
    this.fields = this.fields.map((one) => (one === field ? wider : one))
    return wider
  }

  #unset({type, nullable}: Field): unknown {
    return nullable ? null : (zeros[type] ?? 0)
  }

  #scalar({name, type}: Field): unknown {
    const {random} = this
    if (name === 'words')
      return ['red', ...this.#times(3, () => random.pick(['oak', 'lamp', 'red']))].slice(-3).join(' ')
    if (type === 'json') return random.pick<unknown>([...texts, ...numbers, 0.5, 2n ** 70n, true, false])
    if (type === 'bool') return random.below(2) === 0
    return type.startsWith('string') ? random.pick(texts) : random.pick(numbers) / (type === 'double' ? 2 : 1)
  }

  value(field: Field, depth = 0): unknown {
    const {random} = this
    if (field.nullable && random.below(6) === 0) return null
    if (field.type === 'vector') return [random.below(9), random.below(9)]
    if (field.type === 'string_array') return this.#times(3, () => this.#scalar(field))
    const shape = field.type === 'json' && depth < 3 ? random.below(depth === 0 ? 8 : 4) : 0
    if (shape === 1) return this.#times(3, () => this.value(field, depth + 1))
    if (shape < 3) return this.#scalar(field)
    return Object.fromEntries(this.#times(3, () => [random.pick(['a', 'b', long]), this.value(field, depth + 1)]))
  }

  /** Returns the document to send. */
  write(): object {
    const _id = `d${this.random.below(300)}`
    const given = this.fields.filter(() => this.random.below(4) > 0).map((field) => [field.name, this.value(field)])
    const document = {...Object.fromEntries(given), _id, v: [this.random.below(1_000), 1]}
    const unset = Object.fromEntries(this.fields.map((field) => [field.name, this.#unset(field)]))
    const {extra, ...whole} = {...unset, ...this.documents.get(_id), ...document}
    this.documents.set(_id, extra == null ? whole : {...whole, extra})
    return document
  }

  /** A field or a path that has scalars. */
  place(): {readonly field: Field; readonly name: string} {
    const field = this.random.pick(this.fields.filter(({type}) => type !== 'vector'))
    return {field, name: field.name + (field.type === 'json' ? this.random.pick(paths) : '')}
  }

  filter(depth = 0): Part {
    const {random} = this
    const part = () => (depth < 2 && random.below(4) === 0 ? this.filter(depth + 1) : this.#condition())
    return {operator: random.pick(['AND', 'OR', 'OR', 'NONE']), conditions: [part(), ...this.#times(1, part)]}
  }

  #condition(): Part {
    const {random} = this
    if (random.below(10) === 0) {
      const ids = this.#times(80, () => `d${random.below(300)}`)
      return {
        field: '_id',
        ...random.pick([
          {operator: random.pick(['IN', 'NOT IN']), value: ids},
          {operator: 'PREFIX', value: 'd1'},
        ]),
      }
    }
    if (random.below(12) === 0 && this.fields.some(({name}) => name === 'extra'))
      return {field: 'extra', operator: 'IS NULL'}
    const {field, name} = this.place()
    const value = this.#scalar(field)
    if (name === 'words')
      return {field: name, operator: random.pick(['HAS ANY WORD', 'HAS ALL WORDS', 'HAS PHRASE']), value}
    const isText = field.type.startsWith('string')
    const operator = random.pick([
      ...['=', '!=', 'ONE OF', 'NONE OF'],
      ...(field.nullable ? ['IS NULL', 'IS NOT NULL'] : []),
      ...(isText || field.type === 'json' ? ['IN', 'NOT IN', 'HAS ALL', 'IS EMPTY', 'IS NOT EMPTY'] : []),
      ...(typeof value === 'string' ? ['PREFIX', 'CONTAINS'] : []),
      ...(isText || typeof value === 'boolean' ? [] : ['<', '>=']),
    ])
    if (operator.startsWith('IS')) return {field: name, operator}
    return {
      field: name,
      operator,
      value: /(?:IN|OF|ALL)$/.test(operator) ? [value, ...this.#times(2, () => this.#scalar(field))] : value,
    }
  }
}
