/**
 * Runs commands of the compiled program within this process, many at the same time. That is for checks of every
 * command, for which separate processes would take too long. Each run has its own output and exit code. `run-cli.ts`
 * runs the whole program in its own process.
 */
import {AsyncLocalStorage} from 'node:async_hooks'
import {dirname, join} from 'node:path'
import {pathToFileURL} from 'node:url'
import type {CommandSet} from '../../src/cli/command-set.js'
import {binary} from './cluster.js'
import type {CliRun} from './run-cli.js'

const root = join(dirname(binary), '..')

/** The commands come from `dist`, so the modules that they share with the caller must come from there too. */
function compiled<Module>(path: string): Promise<Module> {
  return import(pathToFileURL(join(root, 'dist', 'src', `${path}.js`)).href) as Promise<Module>
}

interface Parts {
  readonly commands: CommandSet
  readonly run: typeof import('../../src/cli/run.js')
  readonly hosts: typeof import('../../src/cli/host.js')
  readonly presenting: typeof import('../../src/cli/output/present.js')
  readonly failing: typeof import('../../src/cli/output/failure.js')
  readonly connections: typeof import('../../src/admin/session/connections.js')
  readonly language: typeof import('../../src/cli/words.js')
}

export interface TimedRun extends CliRun {
  readonly ms: number
}

interface Output {
  stdout: string
  stderr: string
}

type Write = typeof process.stdout.write

export class CommandRunner {
  readonly #output = new AsyncLocalStorage<Output>()
  readonly #writes: readonly (() => void)[]

  private constructor(private readonly parts: Parts) {
    this.#writes = [this.#capture('stdout'), this.#capture('stderr')]
  }

  static async open(): Promise<CommandRunner> {
    const [{CommandSet}, run, hosts, presenting, failing, connections, language] = await Promise.all([
      compiled<typeof import('../../src/cli/command-set.js')>('cli/command-set'),
      compiled<Parts['run']>('cli/run'),
      compiled<Parts['hosts']>('cli/host'),
      compiled<Parts['presenting']>('cli/output/present'),
      compiled<Parts['failing']>('cli/output/failure'),
      compiled<Parts['connections']>('admin/session/connections'),
      compiled<Parts['language']>('cli/words'),
    ])
    return new CommandRunner({
      commands: await CommandSet.read(root),
      run,
      hosts,
      presenting,
      failing,
      connections,
      language,
    })
  }

  /** Restores the process's own output streams. */
  close(): void {
    for (const restore of this.#writes) restore()
    // The command line library sets this.
    process.exitCode = undefined
  }

  async run(args: readonly string[], environment: NodeJS.ProcessEnv): Promise<TimedRun> {
    const {commands, run, hosts, presenting, failing, connections, language} = this.parts
    const output: Output = {stdout: '', stderr: ''}
    const words = await language.wordsFor(args, environment)
    let code: number | null = null
    // a context may have a language of its own
    const fail: import('../../src/cli/host.js').Host['fail'] = async (failure, argv, chosen) => {
      code = failure.exit
      await failing.reportFailure(failure, argv, chosen)
    }
    const host: import('../../src/cli/host.js').Host = {
      environment,
      interrupt: new AbortController().signal,
      hasScreen: false,
      connect: (target, env) => new connections.Connections(target, env),
      show: async (result, options) => {
        code = hosts.exitOf(result)
        if (result.isShown !== true) await presenting.present(result, options)
      },
      fail,
      release: (opened) => opened.close(),
    }
    const startedAt = performance.now()
    await this.#output.run(output, () =>
      hosts.currentHost
        .run(host, () => run.runWords(commands, args, words))
        .catch((thrown) => fail(failing.failureOf(thrown, words), args, words)),
    )
    return {code, ...output, ms: performance.now() - startedAt}
  }

  #capture(name: 'stdout' | 'stderr'): () => void {
    const stream = process[name]
    const write = stream.write.bind(stream) as Write
    stream.write = ((chunk: string | Uint8Array, ...rest: never[]) => {
      const output = this.#output.getStore()
      if (output === undefined) return write(chunk, ...rest)
      output[name] += typeof chunk === 'string' ? chunk : new TextDecoder().decode(chunk)
      const done: unknown = rest.at(-1)
      if (typeof done === 'function') done()
      return true
    }) as Write
    return () => {
      stream.write = write
    }
  }
}
