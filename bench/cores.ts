/** The CPU affinity of processes. Needs `taskset`. */
import {execFileSync} from 'node:child_process'

/** The cores on which this process may run. */
export function allowedCores(): number[] {
  // The output ends with a list of the form `0,2-5`.
  const list = taskset(String(process.pid)).trim().split(' ').at(-1) ?? ''
  return list.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number)
    return Array.from({length: last - first + 1}, (_, at) => first + at)
  })
}

/** Pins all threads of the process. */
export function pinProcess(pid: number, core: number): void {
  taskset('--all-tasks', String(core), String(pid))
}

/** Pins the main thread of this process. Processes that it starts inherit the cores. */
export function pinMainThread(cores: readonly number[]): void {
  taskset(cores.join(), String(process.pid))
}

function taskset(...words: string[]): string {
  return String(execFileSync('taskset', ['--cpu-list', '--pid', ...words]))
}
