import {type Health, healthExit, healthOf} from '../src/admin/diagnosis/health/health.js'
import {collectSnapshot} from '../src/admin/snapshot/collect-snapshot.js'
import type {StatusCard} from '../src/admin/topics/status-card.js'
import {BaseCommand} from '../src/cli/command/base-command.js'
import {type Result, shownRows} from '../src/cli/output/view.js'
import {boolean, string} from '../src/cli/parameters/flags.js'
import {explainedHealth, healthView, statusText, statusView} from '../src/cli/views/health-view.js'
import {exitNameOf} from '../src/errors/codes.js'

export default class HealthCommand extends BaseCommand<typeof HealthCommand> {
  static override hiddenAliases = ['status']
  static override summary = 'Show overall cluster health.'
  static override description =
    `Prints OK, DEGRADED, CRITICAL or UNKNOWN, and how many partitions can be written and read. Exit code 0, 10, 11 or 4. UNKNOWN: the servers needed to tell did not respond.

All servers are asked at the same time, each for at most --node-timeout, so a server that is down does not delay the result further.`
  static override examples = [
    '<%= config.bin %> health',
    '<%= config.bin %> health --explain',
    '<%= config.bin %> health --summary',
    '<%= config.bin %> health --wait ok --timeout 60s',
    '<%= config.bin %> health --nagios',
    '<%= config.bin %> health --prometheus > /var/lib/node_exporter/vearch.prom',
  ]
  static override flags = {
    wait: string({
      description: 'wait until the cluster is in this state; exit code 124 on timeout',
      options: ['ok', 'degraded'],
    }),
    explain: boolean({description: 'show the reasons'}),
    summary: boolean({
      description: 'also show masters, etcd, servers, spaces, partitions by state, and the requests of the last minute',
      exclusive: ['wait', 'nagios', 'prometheus'],
    }),
    nagios: boolean({description: 'print one line for Nagios, with its exit codes 0 to 3', exclusive: ['prometheus']}),
    prometheus: boolean({description: 'print metrics in the Prometheus text format; exit code 0'}),
  }

  run() {
    const {summary, wait, nagios, prometheus, explain} = this.flags
    // `status` stands for `health --summary`, unless a flag asks for what the summary does not do.
    const isStatus = this.id === 'status' && wait === undefined && !(nagios || prometheus || explain)
    return summary || isStatus ? this.#summary() : this.#health()
  }

  async #summary(): Promise<Result<StatusCard>> {
    const {readStatusCard} = await import('../src/admin/topics/status-card.js')
    const card = await readStatusCard(this.session)
    const text = statusText(card, this.words.catalogue)
    return {...shownRows([card], statusView), text, exit: exitNameOf(healthExit[card.health.word])}
  }

  async #health(): Promise<Result<Health>> {
    const {wait, explain, prometheus} = this.flags
    const nagios = this.flags.nagios ? await import('../src/admin/diagnosis/health/monitoring-formats.js') : null
    const {catalogue} = this.words
    try {
      const {session} = this
      const health =
        wait === undefined
          ? healthOf(await collectSnapshot(session, {canUseRemembered: true}))
          : await (await import('../src/admin/diagnosis/health/wait-healthy.js')).waitHealthy(session, atLeast(wait))
      const result = shownRows([health], healthView)
      if (nagios !== null) {
        const text = `${nagios.nagiosText(health, catalogue)}\n`
        return {...result, text, exit: exitNameOf(nagios.nagiosExit[health.word])}
      }
      if (prometheus) {
        const {prometheusText} = await import('../src/admin/diagnosis/health/monitoring-formats.js')
        return {...result, text: prometheusText(health, await session.cluster()), exit: 'ok'}
      }
      const text = explain ? {text: explainedHealth(health, catalogue)} : {}
      return {...result, ...text, exit: exitNameOf(healthExit[health.word])}
    } catch (thrown) {
      if (nagios === null) throw thrown
      // Nagios treats any other exit code as a fault of the plugin
      const text = `${nagios.nagiosUnknown(this.session.signal.aborted ? this.session.signal.reason : thrown)}\n`
      return {...shownRows([], healthView), text, exit: exitNameOf(nagios.nagiosExit.UNKNOWN)}
    }
  }
}

function atLeast(word: string): 'ok' | 'degraded' {
  return word === 'ok' ? 'ok' : 'degraded'
}
