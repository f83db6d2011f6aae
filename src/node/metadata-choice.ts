/**
 * Decides where a node's metadata lives. Pure.
 *
 * Existing data decides first: a cluster that began with the embedded store keeps it, even if etcd is installed later. A
 * new cluster without a config file uses the embedded store, so that its start does not depend on what is installed.
 * With a config file, a single master uses etcd if there is a binary, and several masters require it.
 */

import type {Config} from '../config/config.js'
import {sentence} from '../entity/sentence.js'
import {CodedError, configError} from '../errors/coded-error.js'

export type MetadataChoice = 'external' | 'managed' | 'embedded'

export interface MetadataFacts {
  readonly config: Config
  readonly hasConfigFile: boolean
  readonly hasEtcdBinary: boolean
  /** The kind of metadata in the first data directory. */
  readonly existing: 'managed' | 'embedded' | null
}

/** Throws CONFIG_ERROR or ETCD_MISSING. */
export function chooseMetadata({config, hasConfigFile, hasEtcdBinary, existing}: MetadataFacts): MetadataChoice {
  if (config.global.self_manage_etcd) return 'external'
  const several = config.masters.length > 1
  if (existing === 'embedded' && several) {
    throw configError(
      'the data directory contains embedded metadata, which supports only one master',
      'use a single [[masters]] entry, or first run vearchctl master etcd migrate',
    )
  }
  if (existing === 'embedded') return 'embedded'
  const wantsEtcd = existing === 'managed' || several
  if (wantsEtcd && !hasEtcdBinary) {
    throw new CodedError(
      'ETCD_MISSING',
      several
        ? sentence`a cluster with several masters needs etcd, which is not installed`
        : sentence`the metadata in the data directory belongs to etcd, which is not installed`,
      {
        hint: 'install etcd (on Debian: apt-get install etcd-server), or set VEARCH_ETCD_BIN to its path, or use an external etcd with self_manage_etcd = true and [etcd]',
      },
    )
  }
  return wantsEtcd || (hasConfigFile && hasEtcdBinary) ? 'managed' : 'embedded'
}
