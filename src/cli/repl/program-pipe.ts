import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {childEnvironment} from '../../env/process/child-environment.js'
import {CodedError} from '../../errors/coded-error.js'

/** Runs a shell command with `input` as its stdin. Errors: USAGE if the command fails. */
export async function pipeToProgram(command: string, input: string): Promise<void> {
  const child = spawn('sh', ['-c', command], {stdio: ['pipe', 'inherit', 'inherit'], env: childEnvironment()})
  // the program may close its stdin before it has read everything
  child.stdin.on('error', () => {})
  child.stdin.end(input)
  const [code] = await once(child, 'close')
  if (code !== 0) throw new CodedError('USAGE', `${command} exited with code ${code}`)
}
