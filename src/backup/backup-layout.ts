/**
 * The objects of a cluster's backups. Names are encoded only where they could not be a part of a path.
 *
 *     <cluster>/backup/<db>/<space>/<version>/<space>.schema   the space, in Vearch's place, for people; written first
 *     <cluster>/backup/<db>/<space>/<version>/backup.json      the record of the backup, which completes it
 *     <cluster>/backup/<db>/<space>/<version>/completed        empty; written after the record, so that its loss is noticed
 *     <cluster>/backup/<db>/<space>/blocks/<SHA-256>           pieces of files, which the backups of the space share
 *     <cluster>/backup/<db>/<space>/_versions                  the index of its versions, which a listing is checked against
 *     <cluster>/backup/<db>/<space>/_log/index                 how far the log is shipped (`log/log-index.ts`)
 *     <cluster>/backup/<db>/<space>/_log/<run>/<partition>/    chunks of entries (`log/log-chunks.ts`)
 */

export interface BackedUpSpace {
  readonly cluster: string
  readonly db: string
  readonly space: string
}

export interface BackupName extends BackedUpSpace {
  readonly version: string
}

const blocksName = 'blocks'

export const clustersPrefix = ''
export const databasesOf = (cluster: string): string => `${encoded(cluster)}/backup/`
export const spacesOf = (cluster: string, db: string): string => `${databasesOf(cluster)}${encoded(db)}/`
export const versionsOf = ({cluster, db, space}: BackedUpSpace): string => `${spacesOf(cluster, db)}${encoded(space)}/`
export const blocksOf = (space: BackedUpSpace): string => `${versionsOf(space)}${blocksName}/`
export const indexKey = (space: BackedUpSpace): string => `${versionsOf(space)}_versions`
export const logOf = (space: BackedUpSpace): string => `${versionsOf(space)}_log/`
export const logIndexKey = (space: BackedUpSpace): string => `${logOf(space)}index`
export const trackPrefix = (space: BackedUpSpace, run: number, partition: number | string): string =>
  `${logOf(space)}${run}/${partition}/`
export const versionPrefix = (name: BackupName): string => `${versionsOf(name)}${encoded(name.version)}/`
export const schemaKey = (name: BackupName): string => `${versionPrefix(name)}${encoded(name.space)}.schema`
export const recordKey = (name: BackupName): string => `${versionPrefix(name)}backup.json`
export const completionKey = (name: BackupName): string => `${versionPrefix(name)}completed`

/** A version is a time or a client's own id, and never the name of the blocks or of the index. */
export function isVersion(name: string): boolean {
  return /^[0-9A-Za-z][0-9A-Za-z._-]{0,63}$/.test(name) && name !== blocksName
}

function encoded(name: string): string {
  const plain = name.replace(/[/\\%]/g, encodeURIComponent)
  return /^\.+$/.test(plain) ? plain.replaceAll('.', '%2E') : plain
}

/** Reverses the encoding of a name in a key. */
export function nameIn(part: string): string {
  return part.replace(/%(?:2F|5C|25|2E)/g, decodeURIComponent)
}

/** Ends the versions of scheduled backups. No other backup expires. */
export const scheduledSuffix = '-auto'
/** A client may give its own backup that suffix too. */
export const scheduledVersion = new RegExp(`^\\d{14}${scheduledSuffix}$`)
