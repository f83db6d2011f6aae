import {useEffect, useRef, useState} from 'preact/hooks'
import {setParameters} from '../address.js'
import {t} from '../words.js'
import {type Side, sides, vectorIn} from './query.js'

interface Props {
  /** What the page's address has. */
  readonly typed: string
  /** Otherwise the box takes the id of a document. */
  readonly takesText: boolean
  readonly hasMeaning: boolean
  /** Null if there is no choice. */
  readonly side: Side | null
  readonly onRandom: (() => void) | null
  /** Called when the search that the address has already is submitted. */
  readonly onRepeat: () => void
}

/** The pause in typing after which a text is searched. A model may cost money, so it waits for longer. */
const pauseMs = {words: 150, meaning: 500}

export function SearchBox({typed, takesText, hasMeaning, side, onRandom, onRepeat}: Props) {
  const [text, setText] = useState(typed)
  const input = useRef<HTMLInputElement>(null)
  const timer = useRef<ReturnType<typeof setTimeout> | undefined>(undefined)
  const searched = useRef(typed)
  const search = (now: string) => {
    clearTimeout(timer.current)
    const q = now.trim()
    const isVector = vectorIn(q, takesText) !== null
    const isId = !takesText && !isVector
    searched.current = isId ? '' : q
    if (isId) setText('')
    return setParameters({q: searched.current, omitted: '', ...(isId && {id: now}), ...(isVector && {id: ''})})
  }
  const searchSoon = (now: string) => {
    if (takesText) timer.current = setTimeout(() => search(now), hasMeaning ? pauseMs.meaning : pauseMs.words)
  }
  // A link or the back button has changed the address.
  useEffect(() => {
    if (typed !== searched.current) setText(typed)
    searched.current = typed
  }, [typed])
  useEffect(() => {
    const focus = (event: KeyboardEvent) => {
      if (event.key !== '/' || event.target instanceof HTMLInputElement) return
      event.preventDefault()
      input.current?.select()
    }
    addEventListener('keydown', focus)
    return () => {
      removeEventListener('keydown', focus)
      clearTimeout(timer.current)
    }
  }, [])
  const hint = t(hasMeaning ? 'Words, or a question' : takesText ? 'Words to look for' : 'Id, or vector [0.1, …]')
  return (
    <search>
      <form
        class="box"
        onSubmit={(event) => {
          event.preventDefault()
          if (!search(text)) onRepeat()
        }}
      >
        <input
          ref={input}
          type="search"
          aria-label={hint}
          placeholder={hint}
          required={!takesText}
          value={text}
          onInput={({currentTarget: {value}, isComposing}) => {
            setText(value)
            clearTimeout(timer.current)
            // While Chinese is typed, the box holds Latin letters.
            if (!isComposing) searchSoon(value)
          }}
          onCompositionEnd={({currentTarget: {value}}) => searchSoon(value)}
        />
        <button type="submit">{t('Search')}</button>
        {onRandom !== null && (
          <button type="button" onClick={onRandom}>
            {t('Another document')}
          </button>
        )}
        {side !== null && (
          <fieldset class="choice" aria-label={t('Search by')}>
            {sides.map((each) => (
              <button
                key={each}
                type="button"
                aria-pressed={each === side}
                onClick={() => setParameters({by: each === 'both' ? '' : each})}
              >
                {t(each)}
              </button>
            ))}
          </fieldset>
        )}
      </form>
    </search>
  )
}
