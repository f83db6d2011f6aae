/**
 * The fields that Vearch's larger records have. They serve to find unknown fields, which result from a typing error, a
 * newer release or another program.
 *
 * Vearch preserves unknown fields only inside `fields`, `store_param`, `params` and `privileges`. This program does the
 * same, and does not search there.
 */

/**
 * Known fields by name; null if the value of a field is not checked. `[]` stands for each element of a list, `*` for
 * each value of an object with arbitrary names.
 */
export interface Fields {
  readonly [name: string]: Fields | null
}

export const leaves = (names: string): Fields => Object.fromEntries(names.split(' ').map((name) => [name, null]))

export const partitionFields = leaves(
  'id name space_id db_id partition_slot leader_name replicas update_time add_num resourceExhausted status',
)
const index = leaves('name type field_name field_names params')
export const serverFields: Fields = {
  ...leaves('name resource_name rpc_port raft_heartbeat_port raft_replicate_port ip host_ip host_rack host_zone'),
  ...leaves('p_ids spaces size private'),
  version: leaves('build_version build_time commit_id'),
}
const partition_rule: Fields = {...leaves('type field partitions divisions'), ranges: {'[]': leaves('name value')}}
export const spaceFields: Fields = {
  ...leaves('id desc name resource_name version db_id enabled partition_num replica_num fields refresh_interval'),
  ...leaves('partition_name operator_type enable_id_cache enable_realtime discards'),
  partitions: {'[]': partitionFields},
  indexes: {'[]': index},
  partition_rule,
  partition_change: {
    ...leaves('id state replaces partition_num began ended error'),
    partitions: {'[]': partitionFields},
    partition_rule,
  },
  field_changes: leaves('version added dropped_vectors'),
  space_properties: {
    '*': {...leaves('field_type type format dimension store_type store_param option nullable'), index},
  },
}
