import type {CaptureRow} from '../../../src/admin/topics/debug/capture/captures.js'
import {BaseCommand} from '../../../src/cli/command/base-command.js'
import {StopSignals} from '../../../src/cli/command/stop-signals.js'
import {redactFlag, redactionOf} from '../../../src/cli/flags/redact-flag.js'
import {byteSize, duration} from '../../../src/cli/flags/value-flags.js'
import {shownRows} from '../../../src/cli/output/view.js'
import {string} from '../../../src/cli/parameters/args.js'
import {boolean} from '../../../src/cli/parameters/flags.js'
import {captureView} from '../../../src/cli/views/capture-view.js'
import {sentence} from '../../../src/entity/sentence.js'
import {misuse} from '../../../src/errors/coded-error.js'

const everyMsDefault = 5_000
const everyMsMin = 100
const forMsDefault = 30 * 60_000
const sizeMaxDefault = 64_000_000
/** The first line of a bundle is read as one string, which limits its size. */
const sizeMaxMax = 256_000_000
/** Time for the background process to start, added to the time for the first sample. */
const startMs = 20_000

export default class DebugCaptureStart extends BaseCommand<typeof DebugCaptureStart> {
  static override summary = 'Record the cluster state repeatedly, to catch a problem that comes and goes.'
  static override description =
    `A background process records the changes between samples, the events of vearchctl events and the figures of vearchctl node stats. It stops when you stop it, when the time is up, or before the file exceeds its size limit, and then writes a debug bundle. A sample that fails or takes longer than --timeout is recorded as failed, and the capture continues. Passwords, configuration files and documents are never included.

Commands that only read can use the bundle: --snapshot FILE shows the cluster at the end of the capture, and --at TIME the last sample before that time. vearchctl events --snapshot FILE lists the events.`
  static override examples = [
    '<%= config.bin %> debug capture start',
    '<%= config.bin %> debug capture start night.jsonl --every 30s --for 8h --size-limit 200MB',
    '<%= config.bin %> debug capture stop',
    '<%= config.bin %> doctor --snapshot night.jsonl --at 03:12',
  ]
  static override flags = {
    every: duration({description: 'time between two samples, default 5s', helpValue: '5s'}),
    for: duration({description: 'how long to capture, default 30m', helpValue: '30m'}),
    redact: redactFlag,
    'size-limit': byteSize({description: 'stop before the bundle exceeds this size, default 64MB'}),
    foreground: boolean({description: 'capture in this process until interrupted'}),
  }
  static override args = {file: string({description: 'file to write; default: a name with the current time'})}

  async run() {
    const {
      every: everyMs = everyMsDefault,
      for: forMs = forMsDefault,
      'size-limit': sizeMax = sizeMaxDefault,
    } = this.flags
    if (everyMs < everyMsMin || sizeMax > sizeMaxMax) {
      throw misuse(
        sentence`--every is too short, or --size-limit is too large`,
        `minimum: --every ${everyMsMin}ms; maximum: --size-limit ${sizeMaxMax / 1_000_000}MB`,
      )
    }
    this.announceDryRun()
    if (this.globals['dry-run']) return shownRows([], captureView)
    const row = this.flags.foreground ? await this.#capture({everyMs, forMs, sizeMax}) : await this.#startInBackground()
    return shownRows([row], captureView)
  }

  async #capture(bounds: {everyMs: number; forMs: number; sizeMax: number}): Promise<CaptureRow> {
    const [{runCapture}, {tellFailure, tellReady}] = await Promise.all([
      import('../../../src/admin/topics/debug/capture/run-capture.js'),
      import('../../../src/admin/topics/nodes/start-detached.js'),
    ])
    const signals = new StopSignals()
    signals.whenStarted()
    const ending = new AbortController()
    void signals.first.then(() => ending.abort())
    try {
      const {catalogue} = this.words
      return await this.session.onItsOwnTime(() =>
        runCapture(this.session, {
          path: this.args.file ?? null,
          ...bounds,
          redaction: redactionOf(this.flags.redact),
          catalogue,
          signal: AbortSignal.any([ending.signal, this.interrupt]),
          onReady: (row) => tellReady(process.env, row),
        }),
      )
    } catch (thrown) {
      tellFailure(process.env, thrown)
      throw thrown
    } finally {
      signals.release()
    }
  }

  async #startInBackground(): Promise<CaptureRow> {
    const {startInBackground} = await import('../../../src/admin/topics/nodes/start-detached.js')
    const words = ['debug', 'capture', 'start', '--foreground', ...this.argv]
    const waitMs = (this.globals.timeout ?? this.timeoutMs) + startMs
    return startInBackground<CaptureRow>(this.env, {words, output: null, waitMs}, this.interrupt)
  }
}
