import {addRange} from '../../../src/admin/topics/entities/partition-requests.js'
import {RequestCommand} from '../../../src/cli/command/request-command.js'
import {string} from '../../../src/cli/parameters/args.js'
import {sentence} from '../../../src/entity/sentence.js'
import {misuse} from '../../../src/errors/coded-error.js'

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
    // The masters read a number as seconds since 1970.
    if (/^\d{4,8}$/.test(until))
      throw misuse(
        sentence`${until} would be read as seconds, which is a time in 1970`,
        sentence`write the date as in 2026-09-01`,
      )
    return this.askAbout(space, (row) => addRange(row, range, until))
  }
}
