import {spawn} from 'node:child_process'
import {once} from 'node:events'
import {readText} from '../../admin/session/text-file.js'
import {sentence, type Text} from '../../entity/sentence.js'
import {systemDisk} from '../../env/disk.js'
import {writePrivately} from '../../env/files/private-file.js'
import {childEnvironment} from '../../env/process/child-environment.js'
import {CodedError, misuse} from '../../errors/coded-error.js'

/** Opens a file in the user's editor and waits until the editor exits. Errors: USAGE, UNCONFIRMED. */
export async function editFile(path: string, environment: NodeJS.ProcessEnv): Promise<void> {
  const editor = editorOf(environment, sentence`set EDITOR, or open ${path} in an editor`)
  // the variable may contain arguments, so the shell splits it, as git does
  const child = spawn('sh', ['-c', `${editor} "$@"`, editor, path], {stdio: 'inherit', env: childEnvironment()})
  const [code] = await once(child, 'close')
  if (code !== 0) throw new CodedError('UNCONFIRMED', `the editor exited with code ${code}`)
}

function editorOf({VISUAL, EDITOR}: NodeJS.ProcessEnv, hint: Text): string {
  const editor = VISUAL || EDITOR
  if (editor) return editor
  throw misuse(sentence`no editor is set`, hint)
}

/** Lets the user edit a text in the file at `path`. Only the owner can read the file, and the caller has to delete it. */
export async function editText(text: string, path: string, environment: NodeJS.ProcessEnv): Promise<string> {
  // checked before the text is written, because it may contain passwords and nothing would delete the file
  editorOf(environment, sentence`set EDITOR, or write it with vearchctl meta put`)
  await writePrivately(path, text)
  await editFile(path, environment)
  const edited = await readText(systemDisk, path, {isSecret: true})
  // an editor may change the line ends of a text that nobody changed
  return text.includes('\r\n') ? edited : edited.replaceAll('\r\n', '\n')
}
