/** The requests that change the partitions of a space. */
import {inOrder} from '../../../entity/partition-rule.js'
import {sentence} from '../../../entity/sentence.js'
import type {PartitionRule} from '../../../entity/space.js'
import {misuse} from '../../../errors/coded-error.js'
import type {Keys} from '../../../meta/keys.js'
import {type MasterRequest, spacePath} from './master-request.js'
import type {SpaceRow} from './space-row.js'

/** Errors: USAGE if the space has as many already. */
export function setPartitions({db, name, record}: SpaceRow, wanted: number): MasterRequest {
  const {partition_num: before} = record
  if (wanted === before) throw misuse(sentence`${`${db}/${name}`} has ${before} partitions already`)
  if (wanted < before) throw misuse(sentence`${db}/${name} has ${before} partitions, and cannot get fewer`)
  return {
    action: 'space partitions set',
    step: `replace the partitions of ${db}/${name} by ${wanted * (record.partition_rule?.ranges.length ?? 1)} new ones`,
    method: 'PUT',
    path: spacePath(db, name),
    body: {partition_num: wanted},
    needs: ['repartition'],
    before,
    after: wanted,
  }
}

export function cancelPartitions({db, name}: SpaceRow): MasterRequest {
  return {
    action: 'space partitions cancel',
    step: `give up the change of the partitions of ${db}/${name}`,
    method: 'DELETE',
    path: `${spacePath(db, name)}/partition_change`,
    needs: ['repartition'],
  }
}

/** Errors: USAGE if the space has no ranges. */
export function addRange({db, name, record}: SpaceRow, range: string, until: string): MasterRequest {
  const added = {name: range, value: until}
  const isLast = inOrder([...ruleOf({db, name, record}).ranges, added]).at(-1)?.name === range
  return {
    action: 'space ranges add',
    step: `add range ${range}, up to ${until}, to ${db}/${name}`,
    method: 'PUT',
    path: spacePath(db, name),
    body: {operator_type: 'ADD', partition_rule: {type: 'RANGE', ranges: [added]}},
    needs: isLast ? [] : ['divideRange'],
  }
}

/** Errors: USAGE if the space has no such range. */
export function dropRange({db, name, record}: SpaceRow, range: string, keys: Keys, isPurge = false): MasterRequest {
  const {ranges} = ruleOf({db, name, record})
  if (!ranges.some((one) => one.name === range)) {
    throw misuse(
      sentence`${db}/${name} has no range ${range}`,
      sentence`its ranges are ${ranges.map((one) => one.name).join(', ')}`,
    )
  }
  const partitions = record.partitions.filter((one) => one.name === range).map(({id}) => id)
  return {
    action: 'space ranges drop',
    step: `drop range ${range} of ${db}/${name}, its partitions ${partitions.join(', ')} and all their documents${isPurge ? ', without a grace period' : ''}`,
    method: 'PUT',
    path: `${spacePath(db, name)}${isPurge ? '?purge=true' : ''}`,
    body: {operator_type: 'DROP', partition_name: range},
    isDestructive: true,
    needs: ranges.length > 1 ? [] : ['keepLastRange'],
    loses: partitions.map((id) => keys.partition(id)),
  }
}

function ruleOf({db, name, record}: Pick<SpaceRow, 'db' | 'name' | 'record'>): PartitionRule {
  if (record.partition_rule !== undefined) return record.partition_rule
  throw misuse(
    sentence`${db}/${name} is not partitioned by date`,
    sentence`a space gets its ranges when it is created, with "partition_rule"`,
  )
}
