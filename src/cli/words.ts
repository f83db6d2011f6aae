/**
 * The language of a command line, and its shared texts. Texts are written in English and translated only for people: codes, JSON and
 * the names of commands and flags are the same in all languages.
 */
import type {Catalogue} from '../admin/messages/message.js'
import {Sentence, sentence, type Text} from '../entity/sentence.js'
import type {ErrorName, exitCode} from '../errors/codes.js'
import {type Language, languages} from './flags/global-flags.js'

/** Returns a text in the language of the user, or in English where that is missing. */
export type Translate = (text: Text) => string
/** Translates a template at once: say`${count} more`. */
export type Say = (...template: Parameters<typeof sentence>) => string
export type Words = Readonly<ReturnType<typeof wordsIn>>
type ByError = Readonly<Partial<Record<ErrorName, string>>>

export const englishWords: Words = wordsIn('en', {})

/** Reads the language from the words of the command line, because an error may come before the flags are parsed. */
export async function wordsFor(
  argv: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
  preferred?: string | undefined,
): Promise<Words> {
  const at = argv.findIndex((word) => word === '--lang' || word.startsWith('--lang='))
  const asked = at < 0 ? undefined : (/^--lang=(.*)/.exec(argv[at] ?? '')?.[1] ?? argv[at + 1])
  const {VEARCHCTL_LANG, LC_ALL, LC_MESSAGES, LANG} = environment
  const wanted = asked ?? VEARCHCTL_LANG ?? preferred ?? (LC_ALL || LC_MESSAGES || LANG || 'en')
  const language = languages.find((each) => wanted.toLowerCase().startsWith(each))
  return language === 'zh' ? wordsIn(language, (await import('../chinese/catalogue.js')).chinese) : englishWords
}

function translation(text: Text, catalogue: Catalogue): string {
  if (typeof text === 'string') return text
  const values = text.values.map((value) => translation(value, catalogue))
  const template = catalogue[text.template]
  if (template === undefined) return String(new Sentence(text.parts, values))
  return template.replace(/\{(\d)\}/g, (_, at: string) => values[Number(at)] ?? '')
}

function wordsIn(language: Language, catalogue: Catalogue) {
  const translate: Translate = (text) => translation(text, catalogue)
  const say: Say = (...template) => translate(sentence(...template))
  return {
    language,
    catalogue,
    translate,
    say,
    /** Translates a text that has no values, as those of the help. */
    fixed: (english: string) => catalogue[english] ?? english,
    error: say`error`,
    warning: say`warning`,
    /** Before the list of steps. */
    planned: say`Dry run, nothing changed. Planned:`,
    noRepairs: say`The plan has no steps, because nothing was found that a plan can repair.`,
    toApply: (command: string) => say`To apply this plan: ${command}`,
    editAgain: say`Someone else changed the record. The editor opens again with both changes.`,
    ownFault: say`this is a bug in vearchctl; run the command again with --debug for details`,
    fileFault: say`check the path, its permissions, and the free space of its disk`,
    exits: {
      ok: say`success: done, healthy or no difference`,
      unexpected: say`unexpected error: a bug in vearchctl or in the cluster`,
      usage: say`invalid command line`,
      notFound: say`the object does not exist`,
      unreachable: say`cluster unreachable or no response in time (its health is unknown)`,
      denied: say`authentication failed or permission denied`,
      guardFailed: say`refused by a safety check: changed by someone else, in use, or majority would be lost`,
      unconfirmed: say`confirmation missing or declined`,
      partial: say`incomplete result; warnings say what is missing`,
      degraded: say`warnings found`,
      critical: say`critical problems found`,
      different: say`differences found`,
      foreignNodeId: say`the data directory belongs to another cluster`,
      nodeIdLive: say`another server that is up uses this node id`,
      portTaken: say`a port is already in use`,
      dataUnwritable: say`a data directory is not writable`,
      dataLocked: say`another process uses the data directory`,
      configInvalid: say`invalid configuration`,
      etcdMissing: say`the etcd program was not found`,
      dataCorrupt: say`data on disk or in the metadata is corrupt`,
      dataTooNew: say`data on disk was written by a newer version`,
      unsupportedPlatform: say`a native package cannot be loaded on this system`,
      timedOut: say`timed out while waiting for a condition`,
      interrupted: say`interrupted`,
    } satisfies Record<keyof typeof exitCode, string>,
    /** The kind of an error. It is shown for an error whose message is only a name, such as `shop/items`. */
    titles: {
      META_UNREACHABLE: say`cannot reach etcd`,
      USER_NOT_EXIST: say`no such user`,
      USER_EXIST: say`user already exists`,
      ROLE_NOT_EXIST: say`no such role`,
      ROLE_EXIST: say`role already exists`,
      DB_NOT_EXIST: say`no such db`,
      DB_EXIST: say`db already exists`,
      DB_NOT_EMPTY: say`db still has spaces`,
      SPACE_NOT_EXIST: say`no such space`,
      SPACE_EXIST: say`space already exists`,
      ALIAS_NOT_EXIST: say`no such alias`,
      ALIAS_EXIST: say`alias already exists`,
      DOCUMENT_NOT_EXIST: say`no such document`,
      PARTITION_NOT_EXIST: say`no such partition`,
      PARTITION_EXIST: say`partition already exists`,
      PARTITION_NO_LEADER: say`partition has no leader`,
      PARTITION_NOT_LEADER: say`this replica is not the leader`,
      PARTITION_IS_CLOSED: say`partition is closed`,
      PARTITION_IS_INVALID: say`replica is damaged`,
      PARTITION_SERVER_NOT_EXIST: say`no such partition server, or it is down`,
      METHOD_NOT_IMPLEMENT: say`not supported by the server`,
      NOT_FOUND: say`not found`,
      TIMEOUT: say`timed out`,
      CANCELED: say`interrupted`,
    } as ByError,
    /** Further titles, which are shown only before an English message in another language. */
    kinds: {
      META_REFUSED: say`refused by etcd`,
      META_COMPACTED: say`the revision is compacted`,
      SERVICE_UNAVAILABLE: say`service unavailable`,
      AUTHENTICATION_FAILED: say`authentication failed`,
      GUARD_FAILED: say`refused by a safety check`,
      CONFIG_ERROR: say`invalid configuration`,
      DATA_CORRUPT: say`data is corrupt`,
      DATA_TOO_NEW: say`data is too new`,
      INTERNAL_ERROR: say`internal error`,
      UNKNOWN_ERROR: say`unknown error`,
      PARAM_ERROR: say`invalid parameter`,
      NOT_YET: say`timed out while waiting`,
      PARTITION_RESOURCE_EXHAUSTED: say`partition is out of resources`,
      PARTITION_SERVER_ERROR: say`error of a partition server`,
      PARTITION_SERVER_MEMORYEXCEED: say`partition server is out of memory`,
      MASTER_PS_NOT_ENOUGH_SELECT: say`too few partition servers`,
      ROUTER_NO_PS_CLIENT: say`the router reaches no partition server`,
      ROUTER_CALL_PS_RPC_ERR: say`the router’s call to a partition server failed`,
      ROUTER_MEMORY_EXCEEDED: say`router is out of memory`,
      RPC_PARAM_ERROR: say`invalid call`,
      CREATE_RPCCLIENT_FAILED: say`cannot connect`,
      CALL_RPCCLIENT_FAILED: say`call failed`,
      FOREIGN_NODE_ID: say`the data directory belongs to another cluster`,
      NODE_ID_LIVE_ELSEWHERE: say`another server that is up uses this node id`,
      PORT_TAKEN: say`a port is already in use`,
      DATA_DIR_UNWRITABLE: say`a data directory is not writable`,
      DATA_DIR_LOCKED: say`another process uses the data directory`,
      ETCD_MISSING: say`the etcd program was not found`,
    } as ByError,
    /** The hint for an error that has none of its own. */
    nextSteps: {
      META_UNREACHABLE: say`vearchctl health and vearchctl node list --live ask the servers meanwhile; vearchctl context test checks the connection`,
      META_COMPACTED: say`etcd no longer has this revision; read an older snapshot with --snapshot FILE`,
      AUTHENTICATION_FAILED: say`set the user with --user and --password-file`,
      PARTITION_NO_LEADER: 'vearchctl doctor',
      SPACE_NOT_EXIST: 'vearchctl space list',
      DB_NOT_EXIST: 'vearchctl db list',
      ALIAS_NOT_EXIST: 'vearchctl alias list',
      USER_NOT_EXIST: 'vearchctl user list',
      ROLE_NOT_EXIST: 'vearchctl role list',
      DB_NOT_EMPTY: say`first delete its spaces: vearchctl space list`,
    } as ByError,
  }
}
