import {addRange} from '../../../src/admin/topics/entities/partition-requests.js'
import {RequestCommand} from '../../../src/cli/command/request-command.js'
import {string} from '../../../src/cli/parameters/args.js'

export default class SpaceRangesAdd extends RequestCommand<typeof SpaceRangesAdd> {
  static override summary = 'Add a date range to a space that is partitioned by date.'
  static override description =
    'The range holds the documents from the end of the range before it up to UNTIL, and gets as many partitions as the others. If a later range has documents of these dates, they move to the new one.'
  static override examples = ['<%= config.bin %> space ranges add web/visits 2026-08 2026-09-01']
  static override args = {
    space: string({description: 'DB/SPACE', required: true}),
    range: string({description: 'name of the range', required: true}),
    until: string({description: 'date at which the range ends; it is not part of it', required: true}),
  }

  /** Documents may be copied meanwhile. */
  protected override timeoutMs = 600_000

  async run() {
    const {space, range, until} = this.args
    return this.askAbout(space, (row) => addRange(row, range, until))
  }
}
