/** A search as a curl command, as a command of vearchctl, and as programs. None has a password. */
import {useState} from 'preact/hooks'
import type {SpaceInfo} from '../../src/entity/report.js'
import {accountName, lastingRouterUrl} from '../api.js'
import {CodeBlock, curlCommand, indented, quoted} from '../code.js'
import {nameOf, titleOf, vectorFieldsOf} from '../data/fields.js'
import type {Condition, Filter} from '../data/filter-editor.js'
import {restAddress} from '../rest-view.js'
import {t} from '../words.js'
import {isByMeaning, type Search, searchBody, textQueries} from './search.js'

const path = '/document/search'
const forms = {curl, vearchctl: command, Python: python, JavaScript: javaScript}
const json = (value: unknown) => indented(JSON.stringify(value))

export function SearchCode({space, search}: {readonly space: SpaceInfo; readonly search: Search}) {
  const [form, setForm] = useState<keyof typeof forms>('curl')
  const effort = search.near?.field.effort
  return (
    <div class="card">
      <div class="title">
        <fieldset class="choice" aria-label={t('Copy as code')}>
          {(Object.keys(forms) as (keyof typeof forms)[]).map((name) => (
            <button key={name} type="button" aria-pressed={name === form} onClick={() => setForm(name)}>
              {name}
            </button>
          ))}
        </fieldset>
        <a href={restAddress(path, json(searchBody(space, search)))}>{t('Edit the request')}</a>
      </div>
      <CodeBlock text={forms[form](space, search)} label={form} />
      {form === 'vearchctl' && effort != null && effort.usual !== search.effort && (
        <p class="fine">{t('The command searches with the effort of the index, {effort}.', {effort: effort.usual})}</p>
      )}
    </div>
  )
}

function curl(space: SpaceInfo, search: Search): string {
  return curlCommand(path, json(searchBody(space, search)))
}

function command(space: SpaceInfo, search: Search): string {
  const {text, textFields, near, filters, limit} = search
  const isMeaning = isByMeaning(search)
  const hasModel = vectorFieldsOf(space).some(({model}) => model !== null)
  // The command chooses among those without an index too.
  const vectorFields = (space.schema?.fields ?? []).filter(({type}) => type === 'vector')
  const flags = {
    text: text || null,
    by: isMeaning ? (textFields.length === 0 ? 'meaning' : null) : hasModel && near === null ? 'words' : null,
    like: near !== null && 'id' in near ? near.id : null,
    vector: near !== null && 'feature' in near && !isMeaning ? JSON.stringify(near.feature) : null,
    field: vectorFields.length > 1 ? near?.field.name : null,
    filter: filters && expression(filters),
    limit: String(limit),
    router: lastingRouterUrl(),
    user: accountName(),
  }
  const words = Object.entries(flags).flatMap(([name, value]) =>
    value == null ? [] : [`--${name}${value.startsWith('-') ? '=' : ' '}${quoted(value)}`],
  )
  return ['vearchctl documents search', quoted(titleOf(space)), ...words].join(' ')
}

/** In the language of `--filter`. */
function expression(filter: Filter | Condition): string {
  if ('conditions' in filter) {
    const parts = filter.conditions.map((part) => ('conditions' in part ? `(${expression(part)})` : expression(part)))
    return parts.join(filter.operator === 'OR' ? ' || ' : ' && ')
  }
  const {operator, value} = filter
  const field = filterPath(filter.field)
  // That language reads `\n` as the letter n, so control characters stand for themselves.
  const written = JSON.stringify(value)?.replace(/\\(?:u.{4}|.)/g, (sequence) =>
    /["\\]$/.test(sequence) ? sequence : JSON.parse(`"${sequence}"`),
  )
  if (operator === 'NOT IN') return `!(${field} in ${written})`
  return `${field} ${{IN: 'in', 'ONE OF': 'in', '=': '=='}[operator] ?? operator} ${written}`
}

/** A JSON key that is no name in that language stands in brackets: `meta["first name"]`. */
function filterPath(field: string): string {
  return field.replace(/\.([^.]*)/g, (step, key: string) =>
    /^[\p{L}_][\p{L}\p{N}_-]*$/u.test(key) ? step : `["${key.replace(/["\\]/g, '\\$&')}"]`,
  )
}

function python(space: SpaceInfo, search: Search): string {
  const user = accountName()
  const names: Readonly<Record<string, string>> = {true: 'True', false: 'False'}
  const body = json(searchBody(space, search)).replace(
    /"(?:[^"\\]|\\.)*"|true|false/g,
    (token) => names[token] ?? token,
  )
  const auth = user === null ? '' : `, auth=(${json(user)}, os.environ["VEARCH_PASSWORD"])`
  return `${user === null ? '' : 'import os\n'}import requests

search = ${body}
answer = requests.post(${json(lastingRouterUrl() + path)}, json=search${auth}).json()
if answer["code"] != 0:
    raise RuntimeError(answer["msg"])
for hits in answer["data"]["documents"]:
    for hit in hits:
        print(hit["_id"], hit["_score"])`
}

function javaScript(space: SpaceInfo, search: Search): string {
  const {textFields, near, filters: filter, limit} = search
  const user = accountName()
  const options = {
    ...(textFields.length > 0 && {
      texts: Object.fromEntries(textQueries(search).map(({field, ...query}) => [field, query])),
    }),
    ...(near !== null && {vectors: {[near.field.name]: 'id' in near ? {like: near.id} : near.feature}}),
    ...{filter, indexParams: near?.field.effort ? {[near.field.effort.parameter]: search.effort} : undefined, limit},
  }
  const account = user === null ? '' : `, {user: ${json(user)}, password: process.env.VEARCH_PASSWORD}`
  // Long integers become bigints.
  const written = json(options).replace(/"(?:[^"\\]|\\.)*"|[\d.e+-]+/g, (token) => token.replace(/^-?\d{16,}$/, '$&n'))
  return `import {Client} from "vearchctl/client"

const client = new Client(${json(lastingRouterUrl())}${account})
const hits = await client.space(${json(space.db_name)}, ${json(nameOf(space))}).search(${written})
for (const hit of hits) console.log(hit._id, hit._score)`
}
