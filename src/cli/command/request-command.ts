import type {ProposedStep} from '../../admin/session/changes/proposal.js'
import type {MasterRequest, RequestRow} from '../../admin/topics/entities/master-request.js'
import type {SpaceRow} from '../../admin/topics/entities/space-row.js'
import {fieldColumns, type Result, shown, viewOf, wideColumns} from '../output/view.js'
import type {Parameters} from '../parameters/usual-line.js'
import {BaseCommand} from './base-command.js'

/** A command whose change is made by a master. */
export abstract class RequestCommand<C extends Parameters> extends BaseCommand<C> {
  /** Shows the requests, asks for a confirmation and sends them to a master. */
  protected async ask(...requests: readonly MasterRequest[]): Promise<Result<RequestRow> | Result<ProposedStep>> {
    const {requestPlan, sendRequests} = await import('../../admin/topics/entities/master-request.js')
    return this.carryOut(requestPlan(requests), async (writer) =>
      shown(await sendRequests(this.session, writer, requests), requestView),
    )
  }

  /** `ask` for the requests that are made from the record of a space, which is named as DB/SPACE. */
  protected async askAbout(space: string, requests: (row: SpaceRow) => MasterRequest | readonly MasterRequest[]) {
    const {showSpace} = await import('../../admin/topics/entities/space-row.js')
    const {rows} = await showSpace(await this.session.reading(), space)
    return this.ask(...rows.flatMap((row) => requests(row)))
  }
}

const requestView = viewOf<RequestRow>('txn', {...fieldColumns('done', 'master', 'txn'), ...wideColumns('answer')})
