import {widenField} from '../../../src/admin/topics/entities/schema-requests.js'
import {RequestCommand} from '../../../src/cli/command/request-command.js'
import {string as word} from '../../../src/cli/parameters/args.js'

export default class SpaceFieldsWiden extends RequestCommand<typeof SpaceFieldsWiden> {
  static override summary = 'Give a field of whole numbers a wider type.'
  static override description =
    'An integer becomes a long or a double, and a long a double, which rounds numbers beyond 2^53.'
  static override examples = ['<%= config.bin %> space fields widen web/images stock long']
  static override args = {
    space: word({description: 'DB/SPACE', required: true}),
    field: word({description: 'name of the field', required: true}),
    type: word({description: 'long or double', required: true}),
  }

  async run() {
    const {field, type} = this.args
    return this.askAbout(this.args.space, (row) =>
      widenField(row, field, type, row.record.fields.find(({name}) => name === field)?.type),
    )
  }
}
