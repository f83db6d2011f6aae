import {changedMeanwhile} from '../../admin/session/changes/proposal.js'
import type {MasterRequest, RequestRow} from '../../admin/topics/entities/master-request.js'
import type {SpaceRow} from '../../admin/topics/entities/space-row.js'
import {stringifyJson} from '../../entity/json.js'
import {sentence} from '../../entity/sentence.js'
import {notifyWarning} from '../output/output.js'
import {fieldColumns, shown, viewOf, wideColumns} from '../output/view.js'
import type {Parameters} from '../parameters/usual-line.js'
import {BaseCommand} from './base-command.js'

/** A command whose change is made by a master. */
export abstract class RequestCommand<C extends Parameters> extends BaseCommand<C> {
  /** Shows the requests, asks for a confirmation and sends them to a master. */
  protected ask(...requests: readonly MasterRequest[]) {
    return this.askAfterReading(async () => requests)
  }

  /**
   * `ask` for requests that are made from the metadata. They are made again after the confirmation, because a name may stand for
   * something else by then. Errors: GUARD_FAILED if they differ.
   */
  protected async askAfterReading(make: () => Promise<readonly MasterRequest[]>) {
    const {requestPlan, routersThatMayMiss, sendRequests} = await import(
      '../../admin/topics/entities/master-request.js'
    )
    const requests = await make()
    return this.carryOut(requestPlan(requests), async (writer) => {
      if (stringifyJson(await make()) !== stringifyJson(requests)) throw changedMeanwhile()
      // Asked first, because the requests may change the password of this user.
      const routers = await routersThatMayMiss(this.session, requests)
      const sent = await sendRequests(this.session, writer, requests)
      // Not a warning of the result: a router that has crashed must not change the exit code of every command.
      for (const router of routers)
        notifyWarning(
          this.words,
          sentence`router ${router} is not registered: if it runs, it does not reach etcd and ignores this change until it does; if it is gone for good: vearchctl router forget ${router}`,
        )
      return shown(sent, requestView)
    })
  }

  /** `ask` for the requests that are made from the record of a space, which is named as DB/SPACE. */
  protected async askAbout(space: string, requests: (row: SpaceRow) => MasterRequest | readonly MasterRequest[]) {
    const {showSpace} = await import('../../admin/topics/entities/space-row.js')
    return this.askAfterReading(async () => {
      const {rows} = await showSpace(await this.session.readAnew(), space)
      return rows.flatMap((row) => [requests(row)].flat().map((request) => ({...request, spaceId: row.id})))
    })
  }
}

const requestView = viewOf<RequestRow>('txn', {...fieldColumns('done', 'master', 'txn'), ...wideColumns('answer')})
