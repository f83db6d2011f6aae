/** Bugs in elections, and in how a leader decides what is committed. */
import {type Mutant, mutant} from './mutant.js'

export const elections: readonly Mutant[] = [
  {
    name: 'vote twice in a term',
    promiseBroken: 'P8',
    edits: [
      {
        file: 'raft/election.js',
        find: 'vote: core.vote, leader: core.leader, ...last',
        replace: 'vote: null, leader: null, ...last',
      },
      {file: 'raft/election.js', find: 'castVote(core, request.from);', replace: 'core.vote = request.from;'},
    ],
  },
  mutant(
    'forget the vote on restart',
    'P8',
    'raft/state.js',
    'vote: null } : hardState;',
    'vote: null } : { term: hardState.term, vote: null };',
  ),
  mutant(
    'forget the term on restart',
    'P8',
    'raft/state.js',
    'vote: null } : hardState;',
    'vote: null } : { term: lastTermOf(termIndex), vote: hardState.vote };',
  ),
  mutant(
    'return to a group without a join point',
    'P1',
    'ps/replica/partition-opening.js',
    'await files.joinPoint();',
    'await files.joinPoint().then(() => undefined);',
    {plan: 'only-replica-moves-back.json'},
  ),
  mutant(
    'grant a vote to a stale log',
    'P1',
    'raft/vote.js',
    'return candidate.lastIndex >= voter.lastIndex;',
    'return true;',
    {plan: 'lagging-member-starts-election.json'},
  ),
  mutant(
    'count a reply of an older term',
    'P8',
    'raft/step.js',
    'if (message.term < core.term) {',
    "if (message.term < core.term && !['vote-reply', 'append-accepted'].includes(message.type)) {",
  ),
  mutant(
    'commit an entry of an older term by counting replicas',
    'P3',
    'raft/replicate.js',
    'if (index === Number.POSITIVE_INFINITY || termAt(core.log.termIndex, index) !== core.term)',
    'if (index === Number.POSITIVE_INFINITY)',
    {plan: 'follower-answers-are-lost.json'},
  ),
  mutant(
    'count entries that are not on the leader’s disk',
    'P1',
    'raft/state.js',
    'return node === core.config.id ? core.log.durable :',
    'return node === core.config.id ? core.log.termIndex.lastIndex :',
  ),
  mutant(
    'send a commit index beyond the log of the follower',
    'P3',
    'raft/replicate.js',
    'commit: Math.min(match, core.log.commit), round',
    'commit: core.log.commit, round',
  ),
  mutant(
    'accept half of the voters as a majority',
    'P8',
    'raft/quorum.js',
    'return Math.floor(size / 2) + 1;',
    'return Math.ceil(size / 2) - (size > 2 ? 1 : 0);',
  ),
  mutant(
    'permit two membership changes at once',
    'P8',
    'raft/proposal.js',
    'if (core.log.applying < core.changeIndex)',
    'if (core.log.applying < 0)',
    {foundBy: 'test/raft/scripts.test.ts'},
  ),
  mutant(
    'count a removed member as a voter',
    'P8',
    'raft/membership.js',
    'voters: sorted(voters), learners: sorted(learners) };',
    "voters: sorted(action === 'remove' ? [...voters, node] : voters), learners: sorted(learners) };",
    {foundBy: 'test/raft/membership.test.ts'},
  ),
]
