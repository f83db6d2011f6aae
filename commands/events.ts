import {type EventKind, eventKinds} from '../src/admin/snapshot/cluster-event.js'
import type {EventsSince} from '../src/admin/topics/events/events.js'
import {BaseCommand} from '../src/cli/command/base-command.js'
import {parseDurationMs} from '../src/cli/flags/value-flags.js'
import {custom} from '../src/cli/parameters/flags.js'
import {clusterEventView} from '../src/cli/views/event-view.js'
import {sentence} from '../src/entity/sentence.js'
import {misuse} from '../src/errors/coded-error.js'

export default class Events extends BaseCommand<typeof Events> {
  static override summary = 'Follow cluster events: leaders, raft roles, replicas, leases, plans, metadata.'
  static override description =
    `Events come from the metadata, from the logs of vearchctl servers (raft role changes, logged at level info) and from plans applied on this machine. Each event is one line, or one JSON object with --json or if the output is not a terminal. Runs until interrupted or for --timeout.

After a lost connection no event is missing. If etcd has already compacted that part of the history, an event of kind history says so. Events from before the command started have no time, because etcd does not store it; so a period begins at the last change that is known to be older. For a bundle of vearchctl debug capture, lists the events in the bundle.`
  static override examples = [
    '<%= config.bin %> events',
    '<%= config.bin %> events --kind leader --kind lease',
    '<%= config.bin %> events --since 5m',
    '<%= config.bin %> events --since all --timeout 2s --json',
    '<%= config.bin %> events --snapshot night.jsonl',
  ]
  static override flags = {
    kind: custom<EventKind>({
      description: 'only events of this kind',
      options: [...eventKinds],
      multiple: true,
      helpValue: 'KIND',
    })({multiple: true}),
    since: custom<EventsSince>({
      description:
        'start with the events of this revision, or of this last period; all: with the oldest that etcd still has',
      helpValue: 'REVISION|5m',
      parse: async (written) => {
        if (written === 'all') return written
        const revision = Number(written)
        if (Number.isSafeInteger(revision) && revision >= 2) return revision
        const agoMs = Number.isNaN(revision) ? parseDurationMs(written) : null
        if (agoMs !== null) return {agoMs}
        throw misuse(
          sentence`--since ${written} is neither a revision nor a period`,
          sentence`examples: 88000, 5m, all`,
        )
      },
    })(),
  }

  async run() {
    const {clusterEvents} = await import('../src/admin/topics/events/events.js')
    const {kind: kinds = [], since = null} = this.flags
    const {catalogue} = this.words
    return this.stream(clusterEventView, (signal) => clusterEvents(this.session, {kinds, since, catalogue, signal}))
  }
}
