/**
 * The actions that operators perform on a cluster: one function for each, called by commands, the REPL and tests alike.
 * A function takes the narrowest part of a session that it needs, prints nothing, and returns rows with their source.
 *
 * Its layers, each of which imports only those above it:
 *
 *     messages/    texts for people, with their parameters
 *     session/     connections, contexts, configuration, records of the metadata, guarded writes
 *     snapshot/    the facts of a cluster at one instant, and the states of servers and partitions that follow from them
 *     diagnosis/   faults, their causes and their remedies: `doctor`, `why` and `health`
 *     plan/        changes in several steps, which can be rehearsed and resumed
 *     topics/      the actions of all other commands
 *
 * - Read actions use the metadata alone, or a snapshot of the whole cluster. Diagnoses and plans are pure functions of it.
 * - Write actions first return a proposal. An approved proposal goes through the one guarded writer, which compares,
 *   journals and then writes.
 *
 * Reading order: this file (what an action returns), `session.ts` (what an action may ask),
 * `contexts/target.ts` (which cluster is meant), `snapshot/cluster-snapshot.ts` (what was observed),
 * `changes/proposal.ts` (what is about to change), `messages/message.ts` (the texts); then the folder of the command in
 * question.
 */
import type {Text} from '../../entity/sentence.js'
import type {exitCode} from '../../errors/codes.js'

/** The result of an action, and where it comes from. */
export interface Listing<Row> {
  readonly rows: readonly Row[]
  /** The endpoint and the revision; null if the rows do not come from a cluster. */
  readonly source: string | null
  /** What is missing from the rows or uncertain in them, and why. */
  readonly warnings: readonly Text[]
  /** The exit status of the command. The default is `partial` if there are warnings, else `ok`. */
  readonly exit?: keyof typeof exitCode
}
