/**
 * The metrics and the monitoring port of a process. The roles in it share them, and each may name a port of its own.
 *
 * Monitoring never stops a node: a port that is taken is logged, because several partition servers on one machine have
 * the same one by default.
 */
import type {Config, MasterConfig} from '../config/config.js'
import type {RoleName} from '../config/key.js'
import type {NodeId} from '../entity/ids.js'
import type {Env} from '../env/env.js'
import {toCodedError} from '../errors/coded-error.js'
import {type App, closeApp, listen} from '../http/app.js'
import {monitorApp} from '../http/monitor.js'
import {Metrics} from '../metrics/metrics.js'
import type {EndedRequest} from '../requests/request-log.js'
import {allowedSites} from './allowed-sites.js'
import {listenHost} from './listen-host.js'

export class Monitoring {
  readonly metrics: Metrics
  isReady = false
  readonly #apps: App[] = []

  constructor(
    private readonly env: Env,
    private readonly config: Config,
  ) {
    this.metrics = new Metrics(config.global.name, env.log)
  }

  /** Listens on the ports of these roles. */
  async start(roles: readonly RoleName[], master: MasterConfig | null): Promise<void> {
    const {env, config} = this
    const ports = new Set([
      ...(master === null ? [] : [master.monitor_port]),
      ...(roles.includes('router') ? [config.router.monitor_port] : []),
      ...(roles.includes('ps') ? [config.ps.monitor_port] : []),
    ])
    for (const port of ports) {
      if (port <= 0) continue
      const app = monitorApp(
        {isReady: () => this.isReady, metrics: this.metrics},
        {...env, sites: allowedSites(config)},
      )
      try {
        await listen(app, {host: listenHost(config), port})
        this.#apps.push(app)
      } catch (thrown) {
        env.log.warn('monitor.listen.failed', {port, error: toCodedError(thrown).detail})
        await closeApp(app)
      }
    }
  }

  async stop(): Promise<void> {
    this.isReady = false
    await Promise.all(this.#apps.splice(0).map(closeApp))
  }

  /** Measures the answers of a role's HTTP port, by the path as the route defines it, so that there are few series. */
  watch(app: App, role: 'master' | 'router'): void {
    app.onAnswer = ({request: {method = ''}, response, target}, ms) => {
      const labels = {role, method, route: target.route ?? 'none', code: String(response.statusCode)}
      this.metrics.observe('vearch_http_request_duration_seconds', ms / 1_000, labels)
    }
  }

  /** Measures the calls of a partition server. */
  callEnded(node: NodeId | null, {route: method, ms, isFailed}: EndedRequest): void {
    const labels = {node: String(node ?? ''), method, outcome: isFailed ? 'error' : 'ok'}
    this.metrics.observe('vearch_partition_call_duration_seconds', ms / 1_000, labels)
  }
}
