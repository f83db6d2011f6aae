/** The spaces to choose from. A long list can be narrowed by name. */
import {useEffect, useRef, useState} from 'preact/hooks'
import type {SpaceInfo} from '../../src/entity/report.js'
import {number, t, total} from '../words.js'
import {addressOf, hasFaults, titleOf} from './fields.js'

interface Props {
  readonly spaces: readonly SpaceInfo[]
  readonly chosen: SpaceInfo
  readonly view: string
}

const findFrom = 10

export function SpaceList({spaces, chosen, view}: Props) {
  const [wanted, setWanted] = useState('')
  const list = useRef<HTMLUListElement>(null)
  // `scrollIntoView` would also move the place where the Tab key begins.
  useEffect(() => {
    const link = list.current?.querySelector<HTMLElement>('[aria-current]')
    if (list.current === null || link == null) return
    const [inner, outer] = [link.getBoundingClientRect(), list.current.getBoundingClientRect()]
    const isHidden =
      inner.top < outer.top || inner.bottom > outer.bottom || inner.left < outer.left || inner.right > outer.right
    if (isHidden) list.current.scrollBy(inner.left - outer.left, inner.top - outer.top)
  }, [addressOf(chosen)])
  const shown = spaces.filter((each) => titleOf(each).toLowerCase().includes(wanted.trim().toLowerCase()))
  return (
    <nav aria-label={t('Spaces')} class="spaces">
      <h2>{t('Spaces')}</h2>
      {(spaces.length >= findFrom || wanted !== '') && (
        <input
          aria-label={t('Find a space')}
          placeholder={t('Find a space')}
          value={wanted}
          onInput={({currentTarget: {value}}) => setWanted(value)}
        />
      )}
      {shown.length === 0 && <p class="fine">{t('There are none.')}</p>}
      <ul ref={list}>
        {shown.map((each) => (
          <li key={addressOf(each)}>
            <a href={`#/data/${addressOf(each)}/${view}`} aria-current={each === chosen ? 'true' : undefined}>
              <b>{titleOf(each)}</b>
              <small>
                {total(
                  t('{docs} document(s), {partitions} partition(s)', {
                    docs: number(each.doc_num),
                    partitions: number(each.partition_num),
                  }),
                  hasFaults(each),
                )}
              </small>
            </a>
          </li>
        ))}
      </ul>
    </nav>
  )
}
