/** A cluster in a separate process, started as a user would start it: `vearchctl node start all`. */
import {type ChildProcess, spawn} from 'node:child_process'
import {once} from 'node:events'
import {join} from 'node:path'

const binary = join(import.meta.dirname, '..', '..', 'bin', 'run.cjs')

export const routerUrl = 'http://127.0.0.1:9001'

export class DemoCluster {
  #child: ChildProcess | null = null
  #ended: Promise<unknown> = Promise.resolve()

  /** Without the user's variables and contexts, which would lead to another cluster. */
  readonly #environment: NodeJS.ProcessEnv

  constructor(readonly dataDirectory: string) {
    const kept = Object.entries(process.env).filter(([name]) => !/^VEARCH(?!CTL_LANG$|_ETCD_BIN$)/.test(name))
    this.#environment = {...Object.fromEntries(kept), XDG_CONFIG_HOME: dataDirectory, XDG_STATE_HOME: dataDirectory}
  }

  get pid(): number | undefined {
    return this.#child?.pid
  }

  /** Resolves when the cluster is ready, and rejects if the process ends before. Its errors go to this terminal. */
  async start(): Promise<void> {
    // The process gets its own group, so that an interrupt from the terminal reaches only the demo, which then stops
    // the cluster in order.
    const child = spawn(process.execPath, [binary, 'node', 'start', 'all', '--data-dir', this.dataDirectory], {
      stdio: ['ignore', 'pipe', 'inherit'],
      detached: true,
      env: this.#environment,
    })
    this.#child = child
    this.#ended = once(child, 'exit')
    const ended = once(child, 'exit').then(([code]) => {
      throw new Error(`the cluster did not start (exit code ${code})`)
    })
    child.stdout.pipe(process.stdout)
    // The process prints its addresses, and nothing before them, when the cluster is ready.
    await Promise.race([ended, once(child.stdout, 'data')])
    ended.catch(() => {})
  }

  /** Lets the cluster continue after this process has ended. */
  release(): void {
    this.#child?.stdout?.destroy()
    this.#child?.unref()
  }

  /** May be called more than once. */
  async stop(): Promise<void> {
    this.#child?.kill('SIGTERM')
    await this.#ended
  }

  /** Runs a command against the cluster, and shows its output on this terminal. */
  async vearchctl(...args: string[]): Promise<void> {
    process.stdout.write(`\n$ vearchctl ${args.join(' ')}\n`)
    const child = spawn(process.execPath, [binary, ...args], {stdio: 'inherit', env: this.#environment})
    const [code] = await once(child, 'exit')
    if (code !== 0) throw new Error(`vearchctl ${args.join(' ')} ended with exit code ${code}`)
  }
}
