/**
 * The versions that were begun for a space, in one object. It is read by its key, so it shows what a listing leaves out.
 *
 * It may name versions that are gone, and lacks those of masters that did not write it yet. Only the master that has
 * the space's backup or deletion writes it.
 */
import {type BackedUpSpace, indexKey, isVersion, nameIn, versionsOf} from './backup-layout.js'
import type {ObjectStore} from './object-calls.js'

/** Returns null if the index is damaged. */
export async function indexedVersions(store: ObjectStore, space: BackedUpSpace): Promise<string[] | null> {
  const content = await store.read(indexKey(space))
  if (content === null) return []
  const text = new TextDecoder().decode(content)
  const versions = text.split('\n').slice(0, -2)
  return versions.every(isVersion) && text === textOf(versions) ? versions : null
}

export function listedVersions(store: ObjectStore, space: BackedUpSpace): Promise<string[]> {
  return store.names(versionsOf(space)).then((names) => names.map(nameIn).filter(isVersion))
}

/** A damaged index is made anew from the listing. */
export async function addToIndex(store: ObjectStore, space: BackedUpSpace, version: string): Promise<void> {
  const known = (await indexedVersions(store, space)) ?? (await listedVersions(store, space))
  await writeIndex(store, space, [...known, version])
}

export function writeIndex(store: ObjectStore, space: BackedUpSpace, versions: readonly string[]): Promise<void> {
  if (versions.length === 0) return store.remove(indexKey(space))
  return store.write(indexKey(space), new TextEncoder().encode(textOf([...new Set(versions)].sort())))
}

/** The last line is no version, and has their number, so a text that has lost a part is noticed. */
function textOf(versions: readonly string[]): string {
  return [...versions, `# ${versions.length} versions`, ''].join('\n')
}
