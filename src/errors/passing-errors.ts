import type {CodedError} from './coded-error.js'
import type {ErrorName} from './codes.js'

/** Errors of documents that a later attempt may not have. */
export const passingErrors: ReadonlySet<string> = new Set<ErrorName>([
  ...(['TIMEOUT', 'CANCELED', 'SERVICE_UNAVAILABLE', 'CREATE_RPCCLIENT_FAILED', 'CALL_RPCCLIENT_FAILED'] as const),
  ...(['ROUTER_NO_PS_CLIENT', 'ROUTER_CALL_PS_RPC_ERR', 'ROUTER_MEMORY_EXCEEDED'] as const),
  ...(['PARTITION_SERVER_MEMORYEXCEED', 'PARTITION_NOT_LEADER', 'PARTITION_NO_LEADER', 'PARTITION_IS_CLOSED'] as const),
  ...(['PARTITION_IS_INVALID', 'PARTITION_RESOURCE_EXHAUSTED', 'PARTITION_NOT_EXIST'] as const),
])

/** In the message of a request that `requests kill` has ended. To repeat that request would undo the kill. */
export const killedByOperator = 'was cancelled by an operator'

/** Whether a request that has failed with this error is worth repeating. */
export function isPassing({errorName, detail}: CodedError): boolean {
  return passingErrors.has(errorName) && !detail.includes(killedByOperator)
}
