/** Parts that several views share. */
import type {ComponentChildren} from 'preact'
import {useEffect, useRef, useState} from 'preact/hooks'
import {ask, Refusal} from './api.js'
import {number, t, type Word} from './words.js'

/** A command with a button that copies it. No line ends between the dashes of a flag. */
export function Command({text}: {readonly text: string}) {
  return (
    <span class="command">
      <code>
        {text
          .split(/( --\S+)/)
          .map((part, at) => (at % 2 === 0 ? part : [' ', <span class="flag">{part.trim()}</span>]))}
      </code>
      <CopyButton text={text} label={text} />
    </span>
  )
}

interface CopyProps {
  readonly text: string
  readonly label: string
  readonly caption?: string
}

export function CopyButton({text, label, caption}: CopyProps) {
  const [isCopied, setIsCopied] = useState(false)
  const copy = async () => {
    await copyText(text)
    setIsCopied(true)
    setTimeout(() => setIsCopied(false), 1_500)
  }
  return (
    <button type="button" class="quiet" onClick={copy} aria-label={caption ?? `${t('Copy')}: ${label}`}>
      {isCopied ? t('Copied') : (caption ?? t('Copy'))}
    </button>
  )
}

/** Browsers offer their clipboard only to pages from HTTPS or from the same machine. */
async function copyText(text: string): Promise<void> {
  if (navigator.clipboard !== undefined) return navigator.clipboard.writeText(text)
  const area = document.createElement('textarea')
  area.value = text
  document.body.append(area)
  area.select()
  document.execCommand('copy')
  area.remove()
}

export function isAccountRefusal(reason: unknown): reason is Refusal {
  return reason instanceof Refusal && reason.isForAccount
}

/** A router names the privilege that is lacking, but not whether the route needs the right to write it. */
export function messageOf(reason: unknown, needsWrite = false): string {
  // The browser's own text for this is `Failed to fetch` or the like.
  if (reason instanceof TypeError || (reason instanceof DOMException && reason.name === 'TimeoutError'))
    return t('the router does not answer')
  if (isAccountRefusal(reason)) return accountFault(reason.message, needsWrite)
  const message = reason instanceof Error ? reason.message : String(reason)
  const [, db, space] = /db:\[(.*)\] space:\[(.*)\] err:\[(?:db|space)_not_exist\]/.exec(message) ?? []
  return db === undefined ? message : t('There is no space {name}', {name: `${db}/${space}`})
}

/** Routers refuse accounts with the texts of Vearch. */
function accountFault(text: string, needsWrite: boolean): string {
  const [, resource] = /privilege for resource: (\w+)/.exec(text) ?? []
  if (resource !== undefined && needsWrite)
    return t('The role of your account lacks the right to write {resource}.', {resource})
  if (resource !== undefined) return t('The role of your account lacks the privilege {resource}.', {resource})
  const [, places] = /it is confined to (.*)/.exec(text) ?? []
  if (places !== undefined) return t('The role of your account is confined to {places}.', {places})
  if (/closed to confined roles/.test(text))
    return t('The role of your account is confined to some spaces, and this is about the whole cluster.')
  if (/it is the signkey/.test(text))
    return t('This is the signkey, but root has the one of the first start, or a password that was set since.')
  if (/auth header (user|password)/.test(text)) return t('The user name or the password is wrong.')
  return t('Your account may not read this: {reason}', {reason: text})
}

export function Failure({reason, needsWrite = false}: {readonly reason: unknown; readonly needsWrite?: boolean}) {
  const message = messageOf(reason, needsWrite)
  return (
    <p class="failure" role="alert">
      {isAccountRefusal(reason) ? message : t('That did not work: {reason}', {reason: message})}
    </p>
  )
}

/** In the Data view, the content begins after the list of spaces. */
export function focusContent(): void {
  const content = document.querySelector<HTMLElement>('.space') ?? document.getElementById('content')
  content?.focus({preventScroll: true})
}

export function NoView({name}: {readonly name: string}) {
  return (
    <p class="failure" role="alert">
      {t('There is no view "{name}". Choose one above.', {name})}
    </p>
  )
}

const reasonsMax = 4

/** The first few, and how many more there are. */
export function Reasons({reasons}: {readonly reasons: readonly string[]}) {
  if (reasons.length === 0) return null
  return (
    <ul>
      {reasons.slice(0, reasonsMax).map((reason) => (
        <li key={reason}>{reason}</li>
      ))}
      {reasons.length > reasonsMax && <li>{t('and {count} more', {count: number(reasons.length - reasonsMax)})}</li>}
    </ul>
  )
}

interface Outcome<T> {
  /** The last value, also while the next one is on its way, or if that has failed. */
  readonly value: T | null
  readonly failure: unknown
}

export interface Loaded<T> extends Outcome<T> {
  readonly isLoading: boolean
}

/** Loads a value again whenever `key` changes. An answer that comes after a later question is dropped. */
export function useLoaded<T>(key: string, load: (signal: AbortSignal) => Promise<T>): Loaded<T> {
  const [state, setState] = useState<Outcome<T> & {readonly key?: string}>({value: null, failure: null})
  const latest = useRef(load)
  latest.current = load
  useEffect(() => {
    const stopping = new AbortController()
    latest.current(stopping.signal).then(
      (value) => {
        if (!stopping.signal.aborted) setState({value, failure: null, key})
      },
      (failure: unknown) => {
        if (!stopping.signal.aborted) setState((known) => ({...known, failure, key}))
      },
    )
    return () => stopping.abort()
  }, [key])
  return {value: state.value, failure: state.failure, isLoading: state.key !== key}
}

/** A router answers or fails within ten seconds, unless it is frozen or cut off. */
const pollTimeoutMs = 15_000

/** Asks again and again while the page is visible. */
export function usePolled<T>(path: string, everyMs: number): Outcome<T> {
  const [state, setState] = useState<Outcome<T>>({value: null, failure: null})
  useEffect(() => {
    const stopping = new AbortController()
    let timer = 0
    const poll = async () => {
      if (document.visibilityState === 'visible') {
        try {
          const signal = AbortSignal.any([stopping.signal, AbortSignal.timeout(pollTimeoutMs)])
          setState({value: await ask<T>(path, {signal}), failure: null})
        } catch (failure) {
          if (stopping.signal.aborted) return
          setState((known) => ({...known, failure}))
          // Nothing changes for an account that may not look.
          if (isAccountRefusal(failure)) return
        }
      }
      if (!stopping.signal.aborted) timer = window.setTimeout(poll, everyMs)
    }
    void poll()
    return () => {
      stopping.abort()
      clearTimeout(timer)
    }
  }, [path])
  return state
}

export function Figure({word, value, remark}: {readonly word: Word; readonly value: string; readonly remark?: string}) {
  return (
    <div>
      <dt>{t(word)}</dt>
      <dd>
        <b>{value}</b>
        {remark !== undefined && <small>{remark}</small>}
      </dd>
    </div>
  )
}

interface TableProps {
  readonly label: string
  readonly columns: readonly string[]
  /** The first cell names its row. */
  readonly rows: readonly (readonly ComponentChildren[])[]
}

/** On a phone, each row is a list of labelled values. */
export function Table({label, columns, rows}: TableProps) {
  return (
    <ScrollArea label={label}>
      <table class="stacked">
        <thead>
          <tr>
            {columns.map((name) => (
              <th scope="col" key={name}>
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(([name, ...cells], row) => (
            <tr key={row}>
              <th scope="row">{name}</th>
              {cells.map((cell, at) => (
                <td key={at} data-label={columns[at + 1]}>
                  {cell && <div>{cell}</div>}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </ScrollArea>
  )
}

/** A part that scrolls, also with the keyboard. */
export function ScrollArea({label, children}: {readonly label: string; readonly children: ComponentChildren}) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: without focus, the keyboard could not scroll it
    <section class="scroll" tabIndex={0} aria-label={label}>
      {children}
    </section>
  )
}
