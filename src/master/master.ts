/**
 * The role that keeps the cluster's metadata: the dbs and spaces, the placement of their partitions, and the accounts.
 *
 * Invariants
 * - A master has no state of its own. Everything is in the metadata store, and any number of masters may work at once.
 * - Every write that depends on stored records is a transaction that compares them (`amend.ts`). No lock guards a write.
 * - A space exists either completely or not at all, and its leftovers are deleted, whichever process dies at whatever
 *   moment (`spaces/space-creation.ts`, `spaces/space-removal.ts`, `servers/reconcile.ts`).
 * - Data is deleted only because a space was removed, never because the metadata does not know it.
 * - The raft group of a partition decides on its members; the metadata follows (`replicas/replica-change-plan.ts`).
 * - Partition servers are asked in parallel, with a timeout. A server that could not be asked is reported as such.
 *
 * Reading order: `dependencies.ts` and `amend.ts` (used by everything here), `spaces/placement.ts`, `spaces/space-creation.ts`,
 * `spaces/space-removal.ts`, `servers/reconcile.ts`, `servers/registration.ts`, `replicas/replica-change-plan.ts` and
 * `replicas/replica-change-runner.ts`, `repartition/partition-changes.ts`, then
 * one file per noun. The REST routes are in `http/routes/master.ts`.
 */

import type {GlobalConfig, MasterConfig, PsConfig} from '../config/config.js'
import type {SelfReport} from '../entity/server.js'
import type {Env} from '../env/env.js'
import {nodeRequest} from '../env/net/node-request.js'
import type {StartedWith} from '../env/process/own-process.js'
import type {CodedError} from '../errors/coded-error.js'
import {isStoreFull} from '../meta/etcd-refusal.js'
import type {Keys} from '../meta/keys.js'
import {LiveView} from '../meta/live-view.js'
import {MetaRepository} from '../meta/repository.js'
import type {MetaStore} from '../meta/store.js'
import {whenReachable} from '../meta/when-reachable.js'
import type {PsCaller} from '../rpc/ps-api.js'
import {PasswordHasher} from './accounts/password.js'
import {Roles} from './accounts/roles.js'
import {StoreAccounts, Users} from './accounts/users.js'
import {BackupScheduler, backupSchedulesTask} from './backup/backup-scheduler.js'
import {BackupTasks} from './backup/backup-tasks.js'
import {Backups} from './backup/backups.js'
import {Restores} from './backup/restores.js'
import {Balancer} from './balance/balancer.js'
import type {Dependencies} from './dependencies.js'
import {PartitionChangeRunner} from './repartition/partition-change-runner.js'
import {PartitionChangeSteps} from './repartition/partition-change-steps.js'
import {PartitionChanges, partitionChangesTask} from './repartition/partition-changes.js'
import {ReplicaChangeRunner} from './replicas/replica-change-runner.js'
import {ReplicaChanges, replicaChangesTask} from './replicas/replica-changes.js'
import {ReplicaNumbers} from './replicas/replica-numbers.js'
import {ServerRecovery} from './replicas/server-recovery.js'
import {StrayReplicas} from './replicas/stray-replicas.js'
import {type AskRouter, askRouter} from './servers/ask-router.js'
import {FailServers} from './servers/fail-servers.js'
import {Members} from './servers/members.js'
import {Reconciler} from './servers/reconciler.js'
import {RegistrationService} from './servers/registration.js'
import {ServedRequests} from './servers/served-requests.js'
import {Servers} from './servers/servers.js'
import {MasterSession} from './session.js'
import {Settings} from './settings.js'
import {Aliases} from './spaces/aliases.js'
import {Databases} from './spaces/databases.js'
import {Deletions} from './spaces/deleted/deletions.js'
import {Undeletion} from './spaces/deleted/undeletion.js'
import {SpaceFields} from './spaces/fields.js'
import {Indexes} from './spaces/indexes.js'
import {SpaceCreation} from './spaces/space-creation.js'
import {SpaceRemoval} from './spaces/space-removal.js'
import {Spaces} from './spaces/spaces.js'
import {Background} from './tasks/background.js'
import {LeaderElectedTask} from './tasks/leader-elected-task.js'
import type {RepeatedRounds} from './tasks/repeated-rounds.js'
import {type ContinueRestart, restartRounds} from './tasks/restart-rounds.js'
import {ServerContact} from './tasks/server-contact.js'

/** The part of the configuration that a master uses. */
export interface MasterSettings {
  readonly global: Pick<
    GlobalConfig,
    'name' | 'signkey' | 'second_signkey' | 'skip_auth' | 'limited_db_num' | 'limited_replica_num' | 'auto_recover_ps'
  > &
    Partial<Pick<GlobalConfig, 'auto_balance' | 'auto_balance_time' | 'backup_endpoints' | 'data' | 'self_manage_etcd'>>
  readonly ps: Pick<PsConfig, 'replica_anti_affinity_strategy' | 'replica_auto_recover_time' | 'delete_grace_time'>
}

/** The disk is for backups to a directory. */
export interface MasterOptions extends SelfReport, Pick<Env, 'clock' | 'random' | 'disk' | 'log'> {
  readonly store: MetaStore
  readonly keys: Keys
  readonly ps: PsCaller
  readonly config: MasterSettings
  /** This master's own row of `[[masters]]`. */
  readonly self: MasterConfig
  readonly startedWith?: StartedWith | null
  /** For the requests that routers serve; by default without TLS. */
  readonly askRouter?: AskRouter
  readonly continueRestart?: ContinueRestart | undefined
}

/** The time between two attempts to complete the start while etcd is full. */
const fullRetryMs = 2_000
/** The TTL of the lease for backups and restores. When it expires, other masters treat them as failed. */
const taskTtlSeconds = 60
const ownRootPassword = 'the password of root is not the signkey: root keeps it when the signkey changes'
/** How long `stop` waits while failed creations are undone. Another master completes the rest. */
const stopGraceMs = 5_000

export class Master {
  /** The error with which a full etcd refuses the start's writes, for as long as it does; otherwise null. */
  refusal: CodedError | null = null
  /** What an operator should know about this start; null if there is nothing. */
  notice: string | null = null
  readonly dependencies: Dependencies
  readonly hasher: PasswordHasher
  readonly accounts: StoreAccounts
  readonly databases: Databases
  readonly creation: SpaceCreation
  readonly partitionChanges: PartitionChanges
  readonly spaces: Spaces
  readonly deletions: Deletions
  readonly undeletion: Undeletion
  readonly indexes: Indexes
  readonly fields: SpaceFields
  readonly servers: Servers
  readonly requests: ServedRequests
  readonly registration: RegistrationService
  readonly failServers: FailServers
  readonly aliases: Aliases
  readonly users: Users
  readonly roles: Roles
  readonly settings: Settings
  readonly members: Members
  readonly reconciler: Reconciler
  readonly background: Background
  readonly replicaChanges: ReplicaChanges
  readonly replicaNumbers: ReplicaNumbers
  readonly recovery: ServerRecovery
  readonly balancer: Balancer
  readonly backups: Backups
  readonly restores: Restores
  readonly backupScheduler: BackupScheduler
  readonly contact: ServerContact
  readonly #session: MasterSession
  /** A session with a longer TTL for backups and restores, which take long and must survive periods in which etcd is slow. */
  readonly #taskSession: MasterSession
  readonly #runner: ReplicaChangeRunner
  readonly #partitionRunner: PartitionChangeRunner
  readonly #restarts: RepeatedRounds<boolean> | undefined
  readonly #stopping = new AbortController()
  #entering: Promise<void> | null = null

  constructor(readonly options: MasterOptions) {
    const {store, keys, ps, clock, random, log, config, self} = options
    const repository = new MetaRepository(store, keys)
    const view = new LiveView(store, keys, log)
    const dependencies: Dependencies = {repository, view, ps, clock, random, log}
    const {limited_db_num: limitedDbNum, limited_replica_num: limitedReplicaNum} = config.global
    this.dependencies = dependencies
    this.hasher = new PasswordHasher(random)
    this.accounts = new StoreAccounts(repository)
    this.background = new Background(dependencies)
    this.#session = new MasterSession(repository, dependencies)
    this.contact = new ServerContact(dependencies)
    const duty = (name: string) => new LeaderElectedTask(dependencies, this.#session, this.contact, name, self.name)
    const removal = new SpaceRemoval(dependencies, this.background)
    this.deletions = new Deletions(dependencies, removal, config.ps.delete_grace_time)
    this.aliases = new Aliases(dependencies)
    this.undeletion = new Undeletion(dependencies, this.deletions, this.aliases)
    this.databases = new Databases(dependencies, {limitedDbNum})
    const {replica_anti_affinity_strategy: antiAffinity, replica_auto_recover_time: afterSeconds} = config.ps
    this.creation = new SpaceCreation(dependencies, this.#session, removal, {limitedReplicaNum, antiAffinity})
    this.partitionChanges = new PartitionChanges(dependencies, removal, this.deletions, antiAffinity, (space) =>
      this.#partitionRunner.delayOf(space),
    )
    this.spaces = new Spaces(dependencies, removal, this.partitionChanges, this.deletions, this.aliases)
    const steps = new PartitionChangeSteps(dependencies, removal)
    this.#partitionRunner = new PartitionChangeRunner(dependencies, duty(partitionChangesTask), steps)
    this.indexes = new Indexes(dependencies, this.#session)
    this.fields = new SpaceFields(dependencies)
    this.servers = new Servers(dependencies)
    this.requests = new ServedRequests(dependencies, options.askRouter ?? askRouter(nodeRequest(null)))
    this.registration = new RegistrationService(dependencies)
    this.failServers = new FailServers(dependencies, removal)
    this.users = new Users(dependencies, this.hasher)
    this.roles = new Roles(dependencies)
    this.settings = new Settings(dependencies)
    this.members = new Members(dependencies, self, options.startedWith ?? null)
    this.replicaChanges = new ReplicaChanges(dependencies, antiAffinity)
    this.replicaNumbers = new ReplicaNumbers(dependencies, this.replicaChanges, antiAffinity)
    this.recovery = new ServerRecovery(dependencies, this.replicaChanges, this.failServers, {
      antiAffinity,
      isAutomatic: config.global.auto_recover_ps,
      afterSeconds,
    })
    this.#taskSession = new MasterSession(repository, dependencies, taskTtlSeconds)
    const tasks = new BackupTasks(dependencies, this.#taskSession, this.background)
    this.reconciler = new Reconciler(dependencies, [this.#session, this.#taskSession], removal)
    const cluster = config.global.name
    this.backups = new Backups(dependencies, options, tasks, cluster)
    this.restores = new Restores(dependencies, options, tasks, this.creation, this.#taskSession, cluster)
    const allowed = config.global.backup_endpoints ?? []
    this.backupScheduler = new BackupScheduler(
      {dependencies, env: options, backups: this.backups, contact: this.contact, cluster, allowed},
      duty(backupSchedulesTask),
    )
    const strays = new StrayReplicas(dependencies)
    const task = duty(replicaChangesTask)
    const {auto_balance: mode = 'off', auto_balance_time: calmSeconds = 0} = config.global
    this.balancer = new Balancer(dependencies, task, this.replicaChanges, {
      mode,
      calmMs: calmSeconds * 1_000,
      antiAffinity,
    })
    this.#restarts = options.continueRestart && restartRounds(dependencies, task, options.continueRestart)
    this.#runner = new ReplicaChangeRunner({
      dependencies,
      task,
      plan: async (call) => {
        await this.recovery.plan(call)
        await strays.retireAll(call)
      },
      isOverdue: this.recovery.isOverdue,
    })
  }

  /** Whether this master does not reach etcd. */
  get isCutOff(): boolean {
    return this.#session.isCutOff
  }

  /**
   * Resolves when requests can be served: the view is loaded, the root user exists, and this master is listed as a
   * member. If etcd is full, nothing can be written. The master then serves what it can, because operators need it to
   * repair the cluster, and completes its start once there is space.
   */
  async start(signal?: AbortSignal): Promise<void> {
    await this.dependencies.view.start(signal)
    const {log} = this.options
    await whenReachable(
      () => this.#enterUnlessFull(),
      this.options,
      ({message}) => log.warn('master.start.retry', {error: message}),
      signal,
    )
    if (this.refusal !== null) {
      log.warn('master.store.full', {error: this.refusal.message, hint: this.refusal.hint})
      this.#entering = this.#enterLater()
    }
    this.contact.rounds.start()
    this.reconciler.start()
    this.deletions.rounds.start()
    this.indexes.rounds.start()
    this.#runner.rounds.start()
    this.#partitionRunner.rounds.start()
    this.balancer.start()
    this.#restarts?.start()
    this.backupScheduler.rounds.start()
    log.info('master.started', {name: this.options.self.name})
  }

  async #enterUnlessFull(): Promise<void> {
    try {
      await this.#enter()
      this.refusal = null
    } catch (thrown) {
      if (!isStoreFull(thrown)) throw thrown
      this.refusal = thrown
    }
  }

  async #enterLater(): Promise<void> {
    const {clock, log} = this.options
    const {signal} = this.#stopping
    while (this.refusal !== null) {
      await clock.sleep(fullRetryMs, signal).catch(() => {})
      if (signal.aborted) return
      // Any other failure is retried as well.
      await this.#enterUnlessFull().catch(() => {})
    }
    log.info('master.store.writable')
  }

  /** This can run more than once: when masters start together, etcd can briefly be without a leader. */
  async #enter(): Promise<void> {
    await this.#session.start()
    await this.#taskSession.start()
    const {log, config} = this.options
    const {signkey, skip_auth: isOpen} = config.global
    await this.users.bootstrap(signkey)
    const isOther = !isOpen && !(await this.users.isRootPassword(signkey))
    this.notice = isOther && !(await this.users.replaceEmptyRootPassword(signkey)) ? ownRootPassword : null
    if (this.notice !== null) log.warn('master.root.password', {hint: this.notice})
    await this.members.announce()
  }

  /** Idempotent. The caller that opened the store closes it. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#entering
    await Promise.all([this.#runner.stop(), this.#partitionRunner.stop(), this.balancer.rounds.stop()])
    await this.#restarts?.stop()
    await this.backupScheduler.stop()
    await Promise.all([this.deletions.rounds.stop(), this.indexes.rounds.stop(), this.contact.rounds.stop()])
    await this.reconciler.rounds.stop()
    await this.background.stop(stopGraceMs)
    await Promise.all([this.#session.stop(), this.#taskSession.stop()])
    await this.dependencies.view.stop()
  }
}
