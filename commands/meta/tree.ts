import {metaTree} from '../../src/admin/topics/meta/meta-tree.js'
import {BaseCommand} from '../../src/cli/command/base-command.js'
import {shown} from '../../src/cli/output/view.js'
import {string} from '../../src/cli/parameters/args.js'
import {boolean, integer} from '../../src/cli/parameters/flags.js'
import {treeView} from '../../src/cli/views/meta-view.js'

export default class MetaTree extends BaseCommand<typeof MetaTree> {
  static override summary = 'Show the metadata keys as a tree, with the number of keys and bytes.'
  static override examples = [
    '<%= config.bin %> meta tree',
    '<%= config.bin %> meta tree space --depth 2',
    '<%= config.bin %> meta tree --depth 3 --top 5',
  ]
  static override args = {
    prefix: string({
      description: 'show only keys below this one; without a leading / it is relative to the cluster',
      default: '',
    }),
  }
  static override flags = {
    depth: integer({description: 'levels to show', min: 0, max: 16, default: 2, helpValue: 'N'}),
    sizes: boolean({description: 'show the largest branches first'}),
    top: integer({
      description: 'show the N largest entries of each branch, and the rest as one',
      min: 1,
      helpValue: 'N',
    }),
  }

  async run() {
    const {depth, sizes, top = null} = this.flags
    const options = {prefix: this.args.prefix ?? '', depth, top, isBySize: sizes || top !== null}
    return shown(await metaTree(await this.session.reading(), options), treeView)
  }
}
