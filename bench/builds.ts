import {join, resolve} from 'node:path'
import {binary} from '../test/harness/cluster.js'

/** The executables by their names: this build, and the one in the directory `BENCH_BASELINE` if that is set. */
export function comparedBuilds(): ReadonlyMap<string, string> {
  const programs = new Map([['this build', binary]])
  const baseline = process.env.BENCH_BASELINE
  if (baseline) programs.set('baseline', join(resolve(baseline), 'bin', 'run.cjs'))
  return programs
}
