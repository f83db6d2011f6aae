/**
 * Planted bugs. Each one changes a few characters in a copy of the compiled code, never in the sources, and breaks a
 * promise. If the simulator did not find them, its successful runs would prove little about the real code.
 *
 * Reading order: this file, `planted.ts` and the lists that it imports (the bugs), `apply.ts` (creates a copy with one
 * bug), `main.ts` (executes runs until a checker reports a violation).
 *
 * Shorter runs with fewer operations are cheaper, but need as much processor time to find the same bugs: for 20 of them, 88 s with 30
 * seconds and a third of the operations, and 94 s with 90 seconds, when each search ended after 12 s. So more seeds in the same time
 * would prove no more.
 */
import type {PromiseName} from '../checkers/checker.js'
import type {RoutineName} from '../routines/routines.js'

/**
 * `find` must occur exactly once in the file. If the code has changed, the mutant is out of date, and a test reports
 * it.
 */
export interface Edit {
  /** The path of the compiled file below `src`. It ends in `.js`. */
  readonly file: string
  readonly find: string
  readonly replace: string
}

export interface Mutant {
  readonly name: string
  /** Usually one edit. If an assertion would stop the bug before it does harm, another edit removes the assertion. */
  readonly edits: readonly Edit[]
  readonly promiseBroken: PromiseName
  /**
   * The test that finds the bug where the simulator cannot, because no run reaches the code. If this is absent, the
   * simulator must find the bug.
   */
  readonly foundBy?: string
  /**
   * The regression plan that targets the bug. It runs before any seed, because random plans reach such code too rarely.
   */
  readonly plan?: string
  /** The routine that the seeds run with. */
  readonly routine?: RoutineName
}

export function mutant(
  name: string,
  promiseBroken: PromiseName,
  file: string,
  find: string,
  replace: string,
  more: Pick<Mutant, 'foundBy' | 'plan' | 'routine'> = {},
): Mutant {
  return {name, promiseBroken, edits: [{file, find, replace}], ...more}
}
