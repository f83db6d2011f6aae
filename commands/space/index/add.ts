import {assignments} from '../../../src/admin/topics/entities/requests.js'
import {addIndex} from '../../../src/admin/topics/entities/schema-requests.js'
import {RequestCommand} from '../../../src/cli/command/request-command.js'
import {string as word} from '../../../src/cli/parameters/args.js'
import {string} from '../../../src/cli/parameters/flags.js'

export default class SpaceIndexAdd extends RequestCommand<typeof SpaceIndexAdd> {
  static override strict = false
  static override summary = 'Add an index to a space that is in use.'
  static override description = 'An index for filters works at once. Each replica builds the others in the background.'
  static override examples = [
    '<%= config.bin %> space index add web/images price INVERTED',
    '<%= config.bin %> space index add web/images title FTS analyzer=english --name words',
  ]
  static override args = {
    space: word({description: 'DB/SPACE', required: true}),
    field: word({description: 'name of the field', required: true}),
    type: word({description: 'such as INVERTED, FTS or HNSW', required: true}),
    parameter: word({description: 'KEY=VALUE for the index, any number'}),
  }
  static override flags = {
    name: string({description: 'name of the index; default: from its field and type', helpValue: 'NAME'}),
  }

  async run() {
    const {field, type} = this.args
    const params = assignments(this.argvWords.slice(3))
    const name = this.flags.name ?? `${field}_${type.toLowerCase()}`
    const index = {name, type, field_name: field, ...(Object.keys(params).length > 0 ? {params} : {})}
    return this.askAbout(this.args.space, (row) => addIndex(row, index))
  }
}
