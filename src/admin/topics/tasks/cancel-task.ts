import {stringifyJson} from '../../../entity/json.js'
import type {RunningPlan} from '../../../entity/routine.js'
import {sentence} from '../../../entity/sentence.js'
import {shellCommand} from '../../../entity/shell-word.js'
import {type CodedError, isError, notFound, refused} from '../../../errors/coded-error.js'
import {decodeRecord} from '../../../meta/repository.js'
import {cancelMove} from '../../plan/apply-plan.js'
import type {GuardedWriter} from '../../session/changes/guarded-writer.js'
import {proposal} from '../../session/changes/proposal.js'
import type {Session} from '../../session/session.js'
import {collectSnapshot} from '../../snapshot/collect-snapshot.js'
import {spacePath} from '../entities/master-request.js'
import type {PreparedAction} from '../nodes/prepared-action.js'
import {type ClusterTask, listTasks} from './list-tasks.js'

/** A record of progress changes often, so the write that marks it is repeated. */
const attemptsMax = 10

/** Errors: NOT_FOUND if no such task runs; GUARD_FAILED for the build of an index. */
export async function prepareCancel(session: Session, id: string): Promise<PreparedAction<ClusterTask>> {
  const snapshot = await collectSnapshot(session)
  await session.require('listTasks')
  const task = listTasks(snapshot).find((one) => one.id === id)
  if (task === undefined) throw notRunning(id)
  const {kind} = task
  const {keys} = snapshot.metadata
  const subject = id.slice(kind.length + 1)
  const [db = '', space = '', index = ''] = subject.split('/')
  if (kind === 'index') {
    const hint = shellCommand`vearchctl space index drop ${`${db}/${space}`} ${index}`
    throw refused(sentence`the build of an index ends only if the index is dropped`, hint)
  }
  const action = `tasks cancel ${id}`
  const remove = async (writer: GuardedWriter, path: string) => {
    const masters = await session.masters()
    await writer.request({action, request: `DELETE ${path}`}, () => masters.call('DELETE', path))
  }
  /** Marks the record as cancelled, or deletes that of a restart. Returns its value before. */
  const mark = async (writer: GuardedWriter, key: string): Promise<object> => {
    for (let attempt = 1; ; attempt++) {
      const before = await (await session.readAnew()).get(key)
      const value = before === null ? null : decodeRecord<{readonly status?: string}>(before.value)
      if (before === null || value === null || (value.status ?? 'running') !== 'running') throw notRunning(id)
      const after = kind === 'restart' ? null : stringifyJson({...value, cancelled: true})
      try {
        await writer.apply(action, [{key, before, after, ...(before.lease === null ? {} : {lease: before.lease})}])
        return value
      } catch (thrown) {
        if (attempt === attemptsMax || !isError(thrown, 'GUARD_FAILED')) throw thrown
      }
    }
  }
  return {
    plan: proposal(action, [{step: `cancel ${id}: ${task.what}`, subject: id}]),
    apply: async (writer) => {
      if (kind === 'move') await remove(writer, `/schedule/replica_changes/${subject}`)
      else if (kind === 'split') await remove(writer, `${spacePath(db, space)}/partition_change`)
      else if (kind === 'restart') await mark(writer, keys.restart)
      else if (kind !== 'plan') await mark(writer, keys.backupTask(kind, db, space))
      else {
        const {partition} = (await mark(writer, keys.runningPlan(subject))) as RunningPlan
        if (partition !== null) await cancelMove(session, writer, action, partition)
      }
      return {rows: [{...task, state: kind === 'restart' ? 'cancelled' : 'cancelling'}], source: null, warnings: []}
    },
  }
}

function notRunning(id: string): CodedError {
  return notFound(sentence`no task ${id} is running`, 'vearchctl tasks list')
}
