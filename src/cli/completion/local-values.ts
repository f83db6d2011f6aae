/** Completion of local things: files, and plans made on this machine. */
import {PlanJournal, planDirectory} from '../../admin/plan/plan-journal.js'
import type {Disk} from '../../env/disk.js'
import {directoryNames} from '../../env/files/directory-names.js'
import {type Candidate, candidatesMax} from './completer.js'

interface PlansOf {
  readonly disk: Disk
  readonly stateDirectory: string
  /** Null while the cluster is unknown; then no plans are suggested. */
  readonly cluster: string | null
}

/** Candidates that start with the typed text. If no plan matches, files are suggested: a plan may also be given as a file. */
export async function localValues(kind: 'file' | 'plan', typed: string, plans: PlansOf): Promise<Candidate[]> {
  const found = kind === 'plan' ? await planCandidates(typed, plans) : []
  return found.length > 0 ? found : fileCandidates(typed)
}

/** The newest plans come first. */
export async function planCandidates(typed: string, {disk, stateDirectory, cluster}: PlansOf): Promise<Candidate[]> {
  if (cluster === null) return []
  const histories = await new PlanJournal(disk, planDirectory(stateDirectory, cluster)).list()
  const newest = histories.filter(({plan}) => plan.id.startsWith(typed)).slice(-candidatesMax)
  return newest.toReversed().map(({plan, state, done}) => ({
    value: plan.id,
    description: `${plan.action}: ${state}, ${done} of ${plan.steps.length} steps`,
  }))
}

/** Hidden files are suggested only after a typed dot. */
async function fileCandidates(typed: string): Promise<Candidate[]> {
  const [, directory = '', prefix = ''] = /^(.*\/)?([^/]*)$/s.exec(typed) ?? []
  const names = await directoryNames(directory === '' ? '.' : directory)
  return names
    .filter((name) => name.startsWith(prefix) && (prefix !== '' || !name.startsWith('.')))
    .slice(0, candidatesMax)
    .map((name) => ({value: directory + name, description: ''}))
}
