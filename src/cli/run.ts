/**
 * Runs a command line.
 *
 * Global flags may stand before the command, a mistyped command gets a suggestion, and every outcome has its exit code
 * (`vearchctl help exit-codes`). The command line library is loaded only for lines of an unusual form.
 *
 * Reading order: `command-line.ts` (parsing the words), this file, `command-set.ts` (the commands), `command/base-command.ts` (base
 * class), `parameters/parse.ts`, `help/help.ts`, `output/failure.ts`.
 */

import {sentence} from '../entity/sentence.js'
import {systemClock} from '../env/clock.js'
import {misuse} from '../errors/coded-error.js'
import {understand} from './command-line.js'
import {CommandSet, type LoadedCommands} from './command-set.js'
import {habitHint} from './help/habits.js'
import {failureOf, reportFailure} from './output/failure.js'
import {isInteractive, tolerateClosedPipes} from './output/output.js'
import {type Words, wordsFor} from './words.js'

/** Longer than any pause during a stop. */
const lastWaitMs = 10_000
/**
 * How long the process may continue after its command is done. The client of etcd cannot cancel an attempt to connect, and a host
 * that drops packets would keep the process alive for minutes.
 */
const leftoverMs = 500

/** Sets the exit code of the process. `loaded` has commands that need no file of their own. */
export async function runCommandLine(argv: readonly string[], root: string, loaded?: LoadedCommands): Promise<void> {
  tolerateClosedPipes()
  const words = await wordsFor(argv, process.env)
  const fail = (thrown: unknown) => {
    const failure = failureOf(thrown, words)
    process.exitCode = failure.exit
    return reportFailure(failure, argv, words)
  }
  const finished = watchForStall(fail)
  try {
    const commands = await CommandSet.read(root, loaded)
    await runWords(commands, isBare(argv) ? ['repl'] : argv, words)
  } catch (thrown) {
    await fail(thrown)
    if (argv.includes('--debug') && thrown instanceof Error) process.stderr.write(`${thrown.stack}\n`)
  } finally {
    finished()
    systemClock.after(leftoverMs, () => process.exit())
  }
}

/**
 * Timers of deadlines do not keep the process alive, so a command that waits only for a deadline would end silently. This keeps
 * the process alive until all deadlines have passed. A command that is not done then never will be, which is reported as a bug.
 */
function watchForStall(fail: (error: Error) => Promise<void>): () => void {
  let held = false
  const onIdle = () => {
    if (!held) {
      held = true
      void systemClock.sleep(lastWaitMs)
      return
    }
    finished()
    void fail(new Error('the command waits for an event that will never happen'))
  }
  const finished = () => void process.removeListener('beforeExit', onIdle)
  process.on('beforeExit', onIdle)
  return finished
}

/** `vearchctl` without arguments starts the REPL on a terminal and shows the help otherwise. */
function isBare(argv: readonly string[]): boolean {
  return argv.length === 0 && isInteractive() && process.stdout.isTTY === true
}

/** Runs the words on the current host, or as a shell command without one. */
export async function runWords(commands: CommandSet, argv: readonly string[], words: Words): Promise<void> {
  const meaning = understand(argv, commands)
  switch (meaning.type) {
    case 'command':
      return commands.run(meaning.id, meaning.argv)
    case 'help':
      return (await import('./help/help.js')).showHelp(meaning.id, await commands.documented(), words)
    case 'unknown':
      throw misuse(
        sentence`unknown command: ${meaning.words}`,
        habitHint(meaning.words.split(' ')) ??
          (meaning.nearest === null
            ? sentence`for help, run ${'vearchctl --help'}`
            : sentence`did you mean ${`vearchctl ${meaning.nearest}`}?`),
      )
  }
}
