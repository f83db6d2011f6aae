import {withSpelling} from '../json-reader.js'

/** The parameters of all of Vearch's index types, for building and for searching. Its clients send those of one type to any other. */
const known = `
  metric_type training_threshold analyzer
  nlinks efConstruction efSearch do_efSearch_check
  ncentroids nprobe bucket_init_size bucket_max_size hnsw opq
  nsubvector nbits_per_idx nb_bits qb centered recall_num
  R L l_search beam_width num_threads num_nodes_to_cache disk_pq_bytes search_dram_budget_gb build_dram_budget_gb
  use_opq use_reorder_data append_reorder_data
  parallel_on_queries collect_metrics disable_filter_first fetch_batch_size`
  .trim()
  .split(/\s+/)

/** Refuses a parameter that looks misspelt: `metrictype` would leave an index with another metric, unseen. */
export function indexParams(params: unknown, place: string): unknown {
  return withSpelling(params, place, known)
}
