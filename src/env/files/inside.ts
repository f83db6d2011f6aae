import {join, normalize} from 'node:path'
import {paramError} from '../../errors/coded-error.js'

/** Joins a path that a peer or a backup has named to `directory`. Throws a `fault` if it would lead out of it. */
export function inside(directory: string, path: string, fault: (detail: string) => Error = paramError): string {
  if (/^(?:\.\.|\/)/.test(normalize(path))) throw fault(`${path} is outside the directory of the partition`)
  return join(directory, path)
}
