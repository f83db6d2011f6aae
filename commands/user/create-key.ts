import {createKey, singleAssignments} from '../../src/admin/topics/entities/requests.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {duration} from '../../src/cli/flags/value-flags.js'
import {fieldColumns, shown, viewOf} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {string as text} from '../../src/cli/parameters/flags.js'

interface KeyRow {
  readonly name: string
  readonly key: string
}

export default class UserCreateKey extends BaseCommand<typeof UserCreateKey> {
  static override summary = 'Create an API key with a role.'
  static override description =
    'The key is shown only now. Send it as a bearer token, or as the password of this name. user list shows its expiry and last use, and user delete revokes it.'
  static override examples = [
    '<%= config.bin %> user create-key acme_app --role shop_app --expires 90d --only tenant=acme',
  ]
  static override args = {name: string({description: 'name of the new key', required: true})}
  static override flags = {
    role: text({description: 'role of the key; see vearchctl role list', required: true, helpValue: 'NAME'}),
    expires: duration({description: 'how long the key works; forever by default'}),
    only: text({description: 'the key reads and writes only documents with FIELD=VALUE', multiple: true}),
  }

  async run() {
    const {requestPlan, sendRequests} = await import('../../src/admin/topics/entities/master-request.js')
    const {role, expires, only} = this.flags
    const request = createKey(this.args.name, role, {
      ...(expires !== undefined && {expires_in_seconds: Math.ceil(expires / 1_000)}),
      ...(only && {filter: singleAssignments(only)}),
    })
    return this.carryOut(requestPlan([request]), async (writer) => {
      const sent = await sendRequests(this.session, writer, [request])
      const rows = sent.rows.map(({answer}) => answer as KeyRow)
      return shown({...sent, rows}, viewOf<KeyRow>('name', fieldColumns('name', 'key')))
    })
  }
}
