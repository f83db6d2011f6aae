/**
 * Lowers the priority of tests that only compute. Beside them run tests with real servers, whose leases would end if they waited too
 * long for the processor.
 */
import {setPriority} from 'node:os'
import {expect} from 'vitest'

const computing = /\/test\/(?:check|contract|engine|raft|sim)\//

if (computing.test(expect.getState().testPath ?? '')) setPriority(5)
