/** The address after `#`: a path that names the view, and parameters that say what it shows. */
import {useLayoutEffect, useState} from 'preact/hooks'

export interface Address {
  readonly path: readonly string[]
  readonly parameters: URLSearchParams
}

/** A longer query, such as a vector, stays in the browser's history, and the address has `omitted=q` in its place. */
const queryLengthMax = 2_000
/** Browsers refuse more than about ten changes of the address a second, and a slider makes more. */
const writeEveryMs = 150

/** What the page shows. The address follows it within `writeEveryMs`. */
let current = stored()
let pause: ReturnType<typeof setTimeout> | undefined

function stored(): {readonly path: string; readonly parameters: URLSearchParams} {
  const [, path = '', query] = /^#?([^?]*)\??(.*)/.exec(location.hash) ?? []
  const parameters = new URLSearchParams(query)
  if (parameters.get('omitted') === 'q' && typeof history.state === 'string') {
    parameters.delete('omitted')
    parameters.set('q', history.state)
  }
  return {path, parameters}
}

function store(): void {
  const written = current
  const parameters = new URLSearchParams(written.parameters)
  const query = parameters.get('q') ?? ''
  const isLong = query.length > queryLengthMax
  if (isLong) {
    parameters.delete('q')
    parameters.set('omitted', 'q')
  }
  history.replaceState(isLong ? query : null, '', `#${written.path}${parameters.size > 0 ? `?${parameters}` : ''}`)
  pause = setTimeout(() => {
    pause = undefined
    if (current !== written) store()
  }, writeEveryMs)
}

function show(address: typeof current): void {
  current = address
  dispatchEvent(new Event('address'))
}

// Links and `location` cause this event too, not only the back button.
addEventListener('popstate', () => show(stored()))

export function useAddress(): Address {
  const [, setShown] = useState(current)
  useLayoutEffect(() => {
    const follow = () => setShown(current)
    addEventListener('address', follow)
    return () => removeEventListener('address', follow)
  }, [])
  return {path: current.path.split('/').filter(Boolean).map(decoded), parameters: current.parameters}
}

/** Adds no step for the back button. An empty value removes its parameter. Returns whether any has changed. */
export function setParameters(changed: Readonly<Record<string, string>>): boolean {
  const {path, parameters: before} = current
  const all = Object.entries({...Object.fromEntries(before), ...changed})
  const parameters = new URLSearchParams(all.filter(([, value]) => value !== ''))
  show({path, parameters})
  if (pause === undefined) store()
  return String(parameters) !== String(before)
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    return part
  }
}
