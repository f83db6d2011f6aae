/** An operator who asks the tool about a fault until it names it, and repairs it. */
import assert from 'node:assert/strict'
import {existsSync} from 'node:fs'
import {mkdtemp, rm} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import type {Health} from '../../src/admin/diagnosis/health/health.js'
import {exitCode} from '../../src/errors/codes.js'
import {reportFault} from '../harness/fault-figures.js'
import {type CliRun, runCli} from '../harness/run-cli.js'
import {until} from '../harness/until.js'

const waitMs = 60_000

export class Operator {
  #bundles = 0
  #named: {readonly fault: string; readonly seconds: number; readonly question: string} | null = null

  private constructor(
    private readonly conf: string,
    /** The state of the tool, which remembers servers that it has seen. */
    private readonly home: string,
  ) {}

  static async with(conf: string): Promise<Operator> {
    return new Operator(conf, await mkdtemp(join(tmpdir(), 'operator-')))
  }

  run(...args: readonly string[]): Promise<CliRun> {
    return runCli([...args, '--conf', this.conf], {environment: {XDG_STATE_HOME: this.home}})
  }

  /**
   * Repeats the command until its output matches, and returns that run. A lease takes seconds to expire, and the answer
   * before that is another one.
   */
  async says(args: readonly string[], pattern: RegExp): Promise<CliRun> {
    let last: CliRun | null = null
    const matches = async () => {
      last = await this.run(...args)
      return pattern.test(last.stdout + last.stderr)
    }
    await until(`${args.join(' ')} says ${pattern}`, matches, waitMs, 100).catch((thrown: Error) => {
      throw new Error(`${thrown.message}; it says:\n${last?.stdout}${last?.stderr}`)
    })
    if (last === null) throw new Error('the command has not run')
    return last
  }

  /** Like `says`, for the first question after a fault. The time that it takes is reported when the fault is repaired. */
  async names(fault: string, args: readonly string[], pattern: RegExp): Promise<CliRun> {
    const askedAt = performance.now()
    const run = await this.says(args, pattern)
    this.#named = {fault, seconds: (performance.now() - askedAt) / 1_000, question: `vearchctl ${args.join(' ')}`}
    await this.#checkAgreement()
    return run
  }

  /** All commands say the same about the fault. They read one bundle, because a live cluster changes between two commands. */
  async #checkAgreement(): Promise<void> {
    const bundle = join(this.home, `bundle-${++this.#bundles}.jsonl`)
    const written = await this.run('debug', 'bundle', bundle, '--no-logs', '--node-timeout', '1s', '--timeout', '5s')
    // There is no bundle without metadata.
    if (!existsSync(bundle) && [exitCode.unreachable, exitCode.notFound].some((code) => code === written.code)) return
    const rows = async <Row>(...args: string[]): Promise<Row[]> => {
      const {stdout} = await this.run(...args, '--snapshot', bundle, '--json')
      return JSON.parse(stdout).data ?? assert.fail(stdout)
    }
    const [health] = await rows<Health>('health')
    const [status] = await rows<{health: Health}>('status')
    assert.deepEqual(status?.health, health)
    const isCritical = (await rows<{severity: string}>('doctor')).some(({severity}) => severity === 'critical')
    assert.notEqual(health?.word, isCritical ? 'OK' : 'CRITICAL')
    for (const more of [[], ['--live']]) {
      const listed = await rows<{state: string}>('partitions', 'list', ...more)
      // The list also has partitions that are being deleted, as orphans.
      for (const [state, count] of Object.entries(health?.partitions ?? {}))
        if (state !== 'orphan') assert.equal(listed.filter((row) => row.state === state).length, count, state)
    }
    const serversUp = async (...more: string[]) =>
      (await rows<{id: string}>('node', 'list', '--role', 'ps', '--state', 'up', ...more)).map(({id}) => id)
    assert.deepEqual(await serversUp(), await serversUp('--live'))
  }

  /** Runs a command that changes something, and fails with its output if it fails. */
  async does(...args: readonly string[]): Promise<CliRun> {
    const run = await this.run(...args, '--yes')
    if (run.code !== 0)
      throw new Error(`${args.join(' ')} ended with exit code ${run.code}:\n${run.stdout}${run.stderr}`)
    return run
  }

  /** Waits until the cluster is healthy again after `repair`. */
  async isHealthyAfter(repair: string): Promise<void> {
    await this.says(['health'], /^OK /m)
    if (this.#named !== null) reportFault({...this.#named, repair})
    this.#named = null
  }

  leave(): Promise<void> {
    return rm(this.home, {recursive: true, force: true})
  }
}
