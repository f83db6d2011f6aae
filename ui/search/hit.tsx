/** A document as a row: its title, its texts with their matches, and its other values with their names. */
import type {ComponentChildren} from 'preact'
import {useState} from 'preact/hooks'
import type {SpaceInfo} from '../../src/entity/report.js'
import {useAddress} from '../address.js'
import {CodeBlock, indented} from '../code.js'
import {type Doc, documentJson} from '../data/documents.js'
import {Excerpt, majorMatches} from '../data/excerpt.js'
import {scalarFieldsOf, searchAddress, textFieldsOf, vectorFieldsOf} from '../data/fields.js'
import {valuesByPath, valueText} from '../data/value-text.js'
import {VectorPicture} from '../data/vector-picture.js'
import {Failure, useLoaded} from '../parts.js'
import {t} from '../words.js'

interface Props {
  readonly space: SpaceInfo
  readonly document: Doc
  /** Drawn, if it is given. */
  readonly vector?: unknown
  /** Whether this is the document whose neighbours are shown. */
  readonly isQuery?: boolean
  /** How it was ranked. */
  readonly children?: ComponentChildren
}

const titleName = /^(title|heading|headline|name|subject|标题|名称)$/i
/** A longer value is a paragraph if it is prose, and is shortened otherwise. */
const valueLengthMax = 80
const valuesMax = 12

function isProse(text: string): boolean {
  return text.length > valueLengthMax && /[\s\u2e80-\ud7ff]/.test(text)
}

export function Hit({space, document, vector, isQuery = false, children}: Props) {
  const [showsJson, setShowsJson] = useState(false)
  const {parameters} = useAddress()
  const id = document._id
  const matches = majorMatches(document._matches ?? {}, (field) => valueText(document[field]))
  const values = scalarFieldsOf(space)
    .flatMap((name) => valuesByPath(name, document[name]))
    .map(([name, value]) => ({name, text: valueText(value), isString: typeof value === 'string'}))
    .filter(({text}) => text !== '')
  const title = values.find(({name}) => titleName.test(name))
  const searched = textFieldsOf(space)
  const texts = values.filter(
    (value) => value !== title && (searched.includes(value.name) || (value.isString && isProse(value.text))),
  )
  const others = values.filter((value) => value !== title && !texts.includes(value))
  const labelled = [...others.slice(0, valuesMax), ...(title === undefined ? [] : [{name: '_id', text: id}])]
  const isMarkdown = /\.(md|mdx|markdown)$/i.test(valueText(document.source))
  const isLinked = !isQuery && vectorFieldsOf(space).length > 0
  const link = {href: searchAddress(space, id, parameters), 'aria-label': `${t('Find similar')}: ${id}`}
  const picture = Array.isArray(vector) && <VectorPicture vector={vector} id={id} />
  return (
    <article class="hit">
      {picture &&
        (isLinked ? (
          <a class="picture" {...link}>
            {picture}
          </a>
        ) : (
          <div class="picture">{picture}</div>
        ))}
      <div>
        <header>
          <b class="name">
            <Excerpt text={title?.text ?? id} matches={title && matches[title.name]} length={120} />
          </b>
          <p class="rank">{children}</p>
        </header>
        {texts.map(({name, text}) => (
          <p key={name} class="text">
            {texts.length > 1 && <small>{name} </small>}
            <Excerpt text={text} matches={matches[name]} length={isQuery ? 160 : 260} isMarkdown={isMarkdown} />
          </p>
        ))}
        <footer>
          <dl>
            {labelled.map(({name, text}) => (
              <div key={name}>
                <dt>{name}</dt>
                <dd>
                  <Excerpt text={text} length={valueLengthMax} />
                </dd>
              </div>
            ))}
          </dl>
          {others.length > valuesMax && <small>{t('and {count} more', {count: others.length - valuesMax})}</small>}
          {!picture && (
            <p class="rank">
              <button type="button" class="quiet" aria-expanded={showsJson} onClick={() => setShowsJson(!showsJson)}>
                JSON
              </button>
              {isLinked && <a {...link}>{t('Find similar')}</a>}
            </p>
          )}
        </footer>
        {showsJson && <DocumentJson space={space} id={id} />}
      </div>
    </article>
  )
}

/** With all fields and vectors, to read and to copy. */
function DocumentJson({space, id}: {readonly space: SpaceInfo; readonly id: string}) {
  const {value, failure} = useLoaded(id, (signal) => documentJson(space, id, signal))
  if (failure !== null) return <Failure reason={failure} />
  return value === null ? <p class="waiting">…</p> : <CodeBlock text={indented(value)} label={`JSON: ${id}`} />
}
