import {assignments} from '../../../src/admin/topics/entities/requests.js'
import {addField} from '../../../src/admin/topics/entities/schema-requests.js'
import {RequestCommand} from '../../../src/cli/command/request-command.js'
import {string as word} from '../../../src/cli/parameters/args.js'
import {boolean, integer, string} from '../../../src/cli/parameters/flags.js'
import {sentence} from '../../../src/entity/sentence.js'
import {misuse} from '../../../src/errors/coded-error.js'

export default class SpaceFieldsAdd extends RequestCommand<typeof SpaceFieldsAdd> {
  static override strict = false
  static override summary = 'Add a field to a space that is in use.'
  static override description =
    'No document is written again. Those that exist have null in a nullable field, and otherwise 0 or an empty value. An added vector field is nullable.'
  static override examples = [
    '<%= config.bin %> space fields add web/images stock integer --nullable --index INVERTED',
    '<%= config.bin %> space fields add web/images meaning vector --dimension 384 --index HNSW metric_type=Cosine',
  ]
  static override args = {
    space: word({description: 'DB/SPACE', required: true}),
    field: word({description: 'name of the field', required: true}),
    type: word({
      description: 'string, string_array, integer, long, float, double, date, bool, json or vector',
      required: true,
    }),
    parameter: word({description: 'KEY=VALUE for the index, any number'}),
  }
  static override flags = {
    dimension: integer({description: 'numbers in a vector', helpValue: 'N', min: 1}),
    index: string({description: 'type of an index for it, such as INVERTED, FTS or HNSW', helpValue: 'TYPE'}),
    nullable: boolean({description: 'store null where a document has no value'}),
    dynamic: boolean({description: 'put the unknown keys of documents into this json field'}),
  }

  async run() {
    const {dimension, index: indexType, nullable, dynamic} = this.flags
    const params = assignments(this.argvWords.slice(3))
    const hasParams = Object.keys(params).length > 0
    if (hasParams && indexType === undefined) throw misuse(sentence`parameters need --index`)
    const {field: name, type} = this.args
    const field = {
      ...{name, type},
      ...(dimension === undefined ? {} : {dimension}),
      ...(nullable ? {nullable} : {}),
      ...(dynamic ? {dynamic} : {}),
      ...(indexType === undefined ? {} : {index: {name, type: indexType, ...(hasParams ? {params} : {})}}),
    }
    return this.askAbout(this.args.space, (row) => addField(row, field))
  }
}
