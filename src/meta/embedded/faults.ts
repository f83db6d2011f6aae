/** The errors with which etcd refuses a request, with its texts and gRPC codes, because clients recognise both. */

import {status} from '@grpc/grpc-js'

const faults = {
  emptyKey: [status.INVALID_ARGUMENT, 'etcdserver: key is not provided'],
  keyNotFound: [status.INVALID_ARGUMENT, 'etcdserver: key not found'],
  valueProvided: [status.INVALID_ARGUMENT, 'etcdserver: value is provided'],
  leaseProvided: [status.INVALID_ARGUMENT, 'etcdserver: lease is provided'],
  tooManyOperations: [status.INVALID_ARGUMENT, 'etcdserver: too many operations in txn request'],
  duplicateKey: [status.INVALID_ARGUMENT, 'etcdserver: duplicate key given in txn request'],
  invalidSortOption: [status.INVALID_ARGUMENT, 'etcdserver: invalid sort option'],
  requestTooLarge: [status.INVALID_ARGUMENT, 'etcdserver: request is too large'],
  keyTooLong: [status.INVALID_ARGUMENT, 'embedded metadata: a key is longer than 1900 bytes; use etcd for such keys'],
  compacted: [status.OUT_OF_RANGE, 'etcdserver: mvcc: required revision has been compacted'],
  futureRevision: [status.OUT_OF_RANGE, 'etcdserver: mvcc: required revision is a future revision'],
  leaseNotFound: [status.NOT_FOUND, 'etcdserver: requested lease not found'],
  leaseExists: [status.FAILED_PRECONDITION, 'etcdserver: lease already exists'],
  leaseTtlTooLarge: [status.OUT_OF_RANGE, 'etcdserver: too large lease TTL'],
  tooManyRequests: [status.RESOURCE_EXHAUSTED, 'etcdserver: too many requests'],
  stopped: [status.UNAVAILABLE, 'etcdserver: server stopped'],
  writeFailed: [
    status.UNAVAILABLE,
    'embedded metadata: writing to the disk failed; after a restart, this change may or may not exist',
  ],
  diskFailed: [status.UNAVAILABLE, 'embedded metadata: an earlier write to the disk failed; restart the process'],
  noUser: [status.INVALID_ARGUMENT, 'etcdserver: user name is empty'],
  authenticationFailed: [status.INVALID_ARGUMENT, 'etcdserver: authentication failed, invalid user ID or password'],
  invalidToken: [status.UNAUTHENTICATED, 'etcdserver: invalid auth token'],
  needsEtcd: [
    status.UNIMPLEMENTED,
    'embedded metadata has no further members, users or snapshots; for these, run etcd and set self_manage_etcd = true',
  ],
} as const satisfies Record<string, readonly [number, string]>

export type FaultName = keyof typeof faults

export class EtcdFault extends Error {
  override readonly name = 'EtcdFault'
  /** The gRPC status. */
  readonly code: number

  constructor(readonly fault: FaultName) {
    super(faults[fault][1])
    this.code = faults[fault][0]
  }
}

/** A watch asked for events that have been compacted. */
export class CompactedFault extends EtcdFault {
  constructor(readonly compactRevision: number) {
    super('compacted')
  }
}
