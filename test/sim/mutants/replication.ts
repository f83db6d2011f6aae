/** Bugs in how followers treat their log, and in messages that are sent before the log is on disk. */
import {type Mutant, mutant} from './mutant.js'

export const replication: readonly Mutant[] = [
  mutant(
    'append without the check that the logs match',
    'P3',
    'raft/follow.js',
    'if (termAt(log.termIndex, previousIndex) !== previousTerm) {',
    'if (termAt(log.termIndex, previousIndex) === null) {',
    {plan: 'two-elections-without-old-leader.json'},
  ),
  mutant(
    'keep a conflicting suffix',
    'P3',
    'raft/log.js',
    'termAt(log.termIndex, index) !== term);',
    'termAt(log.termIndex, index) === null);',
    {plan: 'two-elections-without-old-leader.json'},
  ),
  mutant(
    'truncate a committed entry: after a restart, drop everything after the stored commit index',
    'P1',
    'raftstore/group/load-term-index.js',
    'pushEntry(termIndex, decodeEntry(entry));',
    'if (entry.index <= log.hardState.commit) pushEntry(termIndex, decodeEntry(entry));',
  ),
  mutant(
    'acknowledge an append before it is synced',
    'P1',
    'raft/follow.js',
    "sendAfter(core, { type: 'append-accepted', to: from, index });",
    "send(core, { type: 'append-accepted', to: from, index });",
  ),
  mutant(
    'grant a vote before it is synced',
    'P8',
    'raft/election.js',
    'sendAfter(core, voteReply(core, request, isGranted));',
    'send(core, voteReply(core, request, isGranted));',
    {plan: 'voters-crash-after-voting.json'},
  ),
  mutant(
    'apply before commit',
    'P3',
    'raft/take-ready.js',
    'const to = Math.min(log.commit, log.durable) + 1;',
    'const to = log.durable + 1;',
  ),
  {
    name: 'install an older snapshot',
    promiseBroken: 'P3',
    // The simulator cannot cause this: the messages of one leader arrive in order, and those of an earlier leader have
    // an older term.
    foundBy: 'test/raft/scripts.test.ts',
    edits: [
      {file: 'raft/follow.js', find: 'else if (snapshot.index > log.commit) {', replace: 'else {'},
      {
        file: 'raft/log.js',
        find: "assert(snapshot.index > log.commit, 'a snapshot never takes the state back');",
        replace: '',
      },
    ],
  },
  mutant(
    'read without the confirmation of a quorum',
    'P2',
    'raft/read-only.js',
    'progress.get(node)?.round ?? roundOf(node)',
    'reads.round + roundOf(node)',
    {plan: 'paused-leader-answers-reads.json'},
  ),
  mutant(
    'read before the first commit of the term',
    'P2',
    'raft/read-only.js',
    'if (reads.queued.length === 0 || termAt(log.termIndex, log.commit) !== core.term)',
    'if (reads.queued.length === 0)',
  ),
  mutant(
    'read before the state has caught up',
    'P2',
    'raftstore/group/read-barriers.js',
    'if (index === null || index > applied)',
    'if (index === null)',
  ),
  mutant(
    'read at a leader that does not confirm its leadership',
    'P2',
    'ps/calls/document-calls.js',
    'return partition.readBarrier(atLeast);',
    'return null;',
    {
      plan: 'paused-leader-answers-reads.json',
    },
  ),
  mutant(
    'report a proposal of a lost leadership as rejected',
    'P1',
    'raftstore/group/proposals.js',
    "lost its leader`, { outcome: 'unknown', facts });",
    "lost its leader`, { outcome: 'rejected', facts });",
    {plan: 'next-leader-commits-abandoned-entries.json'},
  ),
]
