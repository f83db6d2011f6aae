/**
 * A reader who tries the examples of one page, in an empty directory and on loopback. `npx vearchctl` is the program of this checkout,
 * and no registry is asked for it.
 *
 * The pages name the standard ports. Others that are free take their place in what is run, and the standard ones again in what was
 * printed. A command that starts a node stays in the foreground: it has a block of its own, and runs until the page has been read.
 */
import {type ChildProcess, spawn} from 'node:child_process'
import {mkdir, mkdtemp, rm, symlink, writeFile} from 'node:fs/promises'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {embeddedToml} from '../../src/config/embedded.js'
import {binary} from '../harness/cluster.js'
import {freeBase} from '../harness/etcd.js'
import {until} from '../harness/until.js'

/** In the order of the ports that take their place; the next two servers of `--ps 3` have ports that are 10 and 20 higher. */
const standardPorts = [8081, 8898, 8899, 8817, 2370, 2390, 9001]
const portsOfThree = 30
const configuration = join('node_modules', 'config.toml')
const startsNode = /\bnode start\b(?!.*--detach)/
const readyMs = 60_000
const endMs = 20_000
/** Of `node start`, where somebody else took a port after it was found free. */
const portInUse = 22
const startsMax = 3

interface Running {
  readonly child: ChildProcess
  readonly ended: Promise<unknown>
  stdout: string
  stderr: string
}

export class Reader {
  readonly #nodes: Running[] = []
  #basePort = 0

  private constructor(private readonly directory: string) {}

  static async open(): Promise<Reader> {
    const reader = new Reader(await mkdtemp(join(tmpdir(), 'docs-test-')))
    const commands = join(reader.directory, 'node_modules', '.bin')
    await mkdir(commands, {recursive: true})
    await symlink(binary, join(commands, 'vearchctl'))
    await writeFile(join(commands, 'npx'), '#!/bin/sh\nexec "$@"\n', {mode: 0o755})
    return reader
  }

  /** What the command prints on stdout. Rejects if it fails. */
  async run(command: string): Promise<string> {
    const running = startsNode.test(command) ? await this.#startNode(command) : this.#start(command)
    if (!this.#nodes.includes(running)) {
      await running.ended
      const {exitCode} = running.child
      if (exitCode !== 0) throw new Error(`${command} ended with ${exitCode}:\n${running.stdout}${running.stderr}`)
    }
    return this.#withStandardPorts(running.stdout)
  }

  /** Resolves when it serves or has ended. */
  async #startNode(command: string): Promise<Running> {
    for (let starts = 1; ; starts++) {
      this.#basePort = await freeBase(portsOfThree)
      await writeFile(join(this.directory, configuration), this.#withFreePorts(embeddedToml('./vearch-data')))
      // it takes the shell's place, so that a signal to the one reaches the other
      const running = this.#start(`exec ${command}`)
      const hasEnded = () => running.child.exitCode !== null
      const serves = () => /^READY.*\n.*\n/m.test(running.stdout)
      await until('the node serves or has ended', () => serves() || hasEnded(), readyMs)
      if (!hasEnded()) this.#nodes.push(running)
      if (running.child.exitCode !== portInUse || starts === startsMax) return running
    }
  }

  /** Ends what still runs, and removes the directory. */
  async close(): Promise<void> {
    for (const {child, ended} of this.#nodes) {
      child.kill('SIGTERM')
      const timer = setTimeout(() => child.kill('SIGKILL'), endMs)
      await ended
      clearTimeout(timer)
    }
    await rm(this.directory, {recursive: true, force: true, maxRetries: 5})
  }

  #start(command: string): Running {
    const child = spawn('bash', ['-e', '-o', 'pipefail', '-c', this.#withFreePorts(command)], {
      cwd: this.directory,
      env: {
        ...process.env,
        PATH: `${join(this.directory, 'node_modules', '.bin')}:${process.env.PATH}`,
        VEARCH_CONF: configuration,
        VEARCH_ETCD_BIN: '/nonexistent',
      },
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    const running = {child, ended: new Promise((resolve) => child.once('close', resolve)), stdout: '', stderr: ''}
    for (const name of ['stdout', 'stderr'] as const) {
      child[name].setEncoding('utf8').on('data', (text: string) => {
        running[name] += text
      })
    }
    return running
  }

  #withFreePorts(text: string): string {
    return text.replace(/(?<=(?:localhost|127\.0\.0\.1):|port = )\d+/g, (port) => {
      const at = standardPorts.indexOf(Number(port))
      return at < 0 ? port : `${this.#basePort + at}`
    })
  }

  #withStandardPorts(text: string): string {
    return text.replace(/(?<=(?:localhost|127\.0\.0\.1):)\d+/g, (port) => {
      return `${standardPorts[Number(port) - this.#basePort] ?? port}`
    })
  }
}
