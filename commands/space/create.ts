import type {CreationRow} from '../../src/admin/topics/entities/creation-check.js'
import {createSpace} from '../../src/admin/topics/entities/requests.js'
import {type SpaceName, spaceNamed} from '../../src/admin/topics/entities/space-row.js'
import {RequestCommand} from '../../src/cli/command/request-command.js'
import {textOf} from '../../src/cli/input/content.js'
import {type Result, shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean} from '../../src/cli/parameters/flags.js'
import {creationView} from '../../src/cli/views/entity-view.js'
import {sentence} from '../../src/entity/sentence.js'
import {CodedError} from '../../src/errors/coded-error.js'

export default class SpaceCreate extends RequestCommand<typeof SpaceCreate> {
  static override summary = 'Create a space.'
  static override description =
    `The schema is the same JSON as the body of POST /dbs/DB/spaces: fields, partition_num, replica_num and so on. The name may be left out. It may also be what space show or space schema has printed with -o json or -o yaml, on any cluster; the latter has no numbers of partitions and replicas, and no date ranges.

--check creates nothing. It lists, also for each server, what would make the masters refuse or wait. Exit code 0 if the space can be created, 6 if not. VERDICT out: this server cannot be used.`
  static override examples = [
    '<%= config.bin %> space create web/images @images.json',
    '<%= config.bin %> space create web/images @images.json --dry-run',
    '<%= config.bin %> space create web/images @images.json --check --conf config.toml',
  ]
  static override flags = {
    check: boolean({description: 'check whether the space can be created, without creating it'}),
  }
  static override args = {
    space: string({description: 'DB/SPACE', required: true}),
    schema: string({description: 'schema as JSON, @FILE to read a file, or - for stdin', default: '-'}),
  }

  async run() {
    const {space, schema = '-'} = this.args
    const text = await this.session.onItsOwnTime(() => textOf(schema, this.env.disk))
    const body = text.startsWith('apiVersion: ') ? await jsonOfYaml(text) : text
    const name = spaceNamed(space)
    return this.flags.check ? this.#check(name, body) : this.ask(createSpace(name, body))
  }

  async #check(name: SpaceName, body: string): Promise<Result<CreationRow>> {
    const {checkSpace} = await import('../../src/admin/topics/entities/creation-check.js')
    return shown(await checkSpace(this.session, name, body), creationView(this.words.catalogue))
  }
}

async function jsonOfYaml(text: string): Promise<string> {
  const {parse} = await import('yaml')
  try {
    return JSON.stringify(parse(text))
  } catch (cause) {
    throw new CodedError('USAGE', sentence`the schema is not YAML: ${(cause as Error).message}`, {cause})
  }
}
