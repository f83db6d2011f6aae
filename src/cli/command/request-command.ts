import type {ProposedStep} from '../../admin/session/changes/proposal.js'
import type {MasterRequest, RequestRow} from '../../admin/topics/entities/master-request.js'
import {fieldColumns, type Result, shown, type View} from '../output/view.js'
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
}

const requestView: View<RequestRow> = {
  name: ({txn}) => txn,
  columns: {
    ...fieldColumns('done', 'master', 'txn'),
    answer: {get: ({answer}) => answer, wide: true},
  },
}
