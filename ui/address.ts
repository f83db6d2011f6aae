/** The address after `#`: a path that names the view, and parameters that say what it shows. */
import {useEffect, useState} from 'preact/hooks'

export interface Address {
  readonly path: readonly string[]
  readonly parameters: URLSearchParams
}

export function useAddress(): Address {
  const [hash, setHash] = useState(location.hash)
  useEffect(() => {
    const follow = () => setHash(location.hash)
    follow()
    addEventListener('hashchange', follow)
    return () => removeEventListener('hashchange', follow)
  }, [])
  const [, path = '', query] = /^#?([^?]*)\??(.*)/.exec(hash) ?? []
  return {path: path.split('/').filter(Boolean).map(decoded), parameters: new URLSearchParams(query)}
}

/** Adds no step for the back button. An empty value removes its parameter. Returns whether any has changed. */
export function setParameters(changed: Readonly<Record<string, string>>): boolean {
  const [, path, query] = /^([^?]*)\??(.*)/.exec(location.hash) ?? []
  const before = new URLSearchParams(query)
  const all = Object.entries({...Object.fromEntries(before), ...changed})
  const parameters = String(new URLSearchParams(all.filter(([, value]) => value !== '')))
  location.replace(`${path || '#'}${parameters && `?${parameters}`}`)
  return parameters !== String(before)
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    return part
  }
}
