/** The effects of one tick; the core has no other notion of time. */
import {campaign} from './election.js'
import {voteResult} from './quorum.js'
import {sendHeartbeats} from './replicate.js'
import {becomeFollower} from './role.js'
import type {Core} from './state.js'
import {tickTransfer} from './transfer.js'

/** For how many further election timeouts a node that is still applying its log lets the others campaign first. */
const deferredTimeouts = 2

export function passTick(core: Core): void {
  core.electionElapsed += 1
  core.heartbeatElapsed = (core.heartbeatElapsed + 1) % core.config.heartbeatTicks
  if (core.role === 'leader') tickLeader(core)
  else if (core.electionElapsed >= core.electionTimeout) timeOut(core)
}

/**
 * A leader serves nobody until it has applied its log, which after a restart may take minutes. So a node that is not done waits, and
 * still votes. It campaigns in the end, because its log may be the only one that can win.
 */
function timeOut(core: Core): void {
  const {log, config, electionElapsed, electionTimeout} = core
  const isApplying = log.applied < log.commit
  // Cleared here and not only by a campaign, because a learner never campaigns.
  core.leader = null
  if (!isApplying || electionElapsed >= electionTimeout + deferredTimeouts * config.electionTicks) campaign(core)
}

function tickLeader(core: Core): void {
  const {config, transfer} = core
  if (transfer !== null) tickTransfer(core, transfer)
  if (core.electionElapsed >= config.electionTicks) {
    core.electionElapsed = 0
    checkQuorum(core)
  }
  if (core.role === 'leader' && core.heartbeatElapsed === 0) sendHeartbeats(core)
}

/**
 * A leader that no quorum replies to steps down: its clients then look for another leader, and it no longer holds the
 * others back (thesis §6.2).
 */
function checkQuorum(core: Core): void {
  const isActive = (node: number) => node === core.config.id
  const result = voteResult(core.membership, (node) => core.progress.get(node)?.isActive ?? isActive(node))
  if (result !== 'won') becomeFollower(core, core.term, null)
  for (const progress of core.progress.values()) {
    progress.wasSilent = !progress.isActive
    progress.isActive = false
  }
}
