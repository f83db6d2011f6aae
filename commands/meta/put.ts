import type {ExpectedRecord} from '../../src/admin/topics/meta/record-change.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {contentOf} from '../../src/cli/input/content.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean, integer, string as text} from '../../src/cli/parameters/flags.js'
import {changedView} from '../../src/cli/views/audit-view.js'
import {leaseId} from '../../src/meta/store.js'

export default class MetaPut extends BaseCommand<typeof MetaPut> {
  static override summary = 'Write the metadata record at a key.'
  static override description =
    'State what you expect to be stored now with --if-rev, --if-value or --if-absent; without one of them, the command needs --force=blind. A value that is invalid for the key needs --force=schema. To undo the change, run vearchctl meta undo.'
  static override examples = [
    '<%= config.bin %> meta put partition/7 @partition.json --if-rev 88',
    '<%= config.bin %> meta put id/partition 90 --if-value 77',
    '<%= config.bin %> meta put alias/pics \'{"name":"pics","db_name":"web","space_name":"images"}\' --if-absent --dry-run',
  ]
  static override args = {
    key: string({description: 'key; without a leading / it is relative to the cluster', required: true}),
    value: string({description: 'new value, @FILE to read a file, or - for stdin', default: '-'}),
  }
  static override flags = {
    'if-rev': integer({
      description: 'write only if the key was last changed at this revision',
      min: 1,
      exclusive: ['if-absent', 'if-value'],
    }),
    'if-absent': boolean({description: 'write only if the key does not exist', exclusive: ['if-value']}),
    'if-value': text({
      description: 'write only if this is the current value; @FILE reads it from a file',
      helpValue: 'VALUE',
    }),
    lease: text({description: 'attach the key to this lease; by default it keeps its current lease', helpValue: 'ID'}),
  }

  async run() {
    const {preparePut} = await import('../../src/admin/topics/meta/record-change.js')
    const {key, value = '-'} = this.args
    const {lease} = this.flags
    const prepared = await preparePut(await this.session.reading(), {
      key,
      value: await this.session.onItsOwnTime(() => contentOf(value, this.env.disk)),
      expectation: await this.#expectation(),
      lease: lease === undefined ? null : leaseId(lease),
    })
    return this.change(prepared, changedView)
  }

  async #expectation(): Promise<ExpectedRecord | null> {
    const {'if-rev': revision, 'if-absent': absent, 'if-value': value} = this.flags
    if (revision !== undefined) return {is: 'revision', revision}
    if (value !== undefined) return {is: 'value', value: await contentOf(value, this.env.disk)}
    return absent ? {is: 'absent'} : null
  }
}
