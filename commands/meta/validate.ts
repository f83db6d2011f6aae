import {type Schema, schemas} from '../../src/admin/topics/meta/known-fields.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/flags.js'
import {faultView} from '../../src/cli/views/meta-view.js'

export default class MetaValidate extends BaseCommand<typeof MetaValidate> {
  static override summary = 'Check that every metadata record is valid and refers to existing objects.'
  static override description =
    'Reads only the metadata: of the cluster, an old revision or a snapshot. Unknown fields and keys are reported as notes. With --schema v3.5, fields that vearchctl masters add to those of this Vearch release are notes too. Exit code 0: no problems, or notes only; 10: warnings; 11: critical problems. To check servers and disks as well, run vearchctl doctor.'
  static override examples = [
    '<%= config.bin %> meta validate',
    '<%= config.bin %> meta validate --snapshot etcd.db -o wide',
    '<%= config.bin %> meta validate --schema v3.5',
  ]
  static override flags = {
    schema: string({
      description: 'version whose record format is expected',
      options: [...schemas],
      default: 'vearchctl',
    }),
  }

  async run() {
    const schema: Schema = schemas.find((name) => name === this.flags.schema) ?? 'vearchctl'
    const {validateMeta} = await import('../../src/admin/topics/meta/validation.js')
    return shown(await validateMeta(await this.session.reading(), schema), faultView)
  }
}
