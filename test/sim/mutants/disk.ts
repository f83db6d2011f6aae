/** Bugs in code that relies on the disk: the shared log, checkpoints, the identity of the node. */
import {type Mutant, mutant} from './mutant.js'

export const disk: readonly Mutant[] = [
  mutant('never sync the log', 'P1', 'raftstore/wal/segment.js', 'await this.file.sync();', ''),
  mutant(
    'acknowledge after a failed sync',
    'P1',
    'raftstore/wal/segment.js',
    'throw new SyncFailed(this.path, cause);',
    'return;',
    {plan: 'leader-fails-to-sync-before-power-cut.json'},
  ),
  mutant(
    'treat the last write as durable because it can be read',
    'P1',
    'raftstore/wal/recovery.js',
    'await this.#rewrite(last);',
    ';',
    {plan: 'failed-sync-then-power-cut.json'},
  ),
  mutant(
    'skip the sync of the directory of a new segment',
    'P1',
    'raftstore/wal/segment.js',
    'await disk.syncDirectory(directory);',
    '',
  ),
  mutant(
    'skip the sync of the directory after a rename',
    'P10',
    'env/disk.js',
    "await disk.syncDirectory(join(path, '..'));",
    '',
  ),
  mutant(
    'accept a bad checksum',
    'P9',
    'raftstore/wal/record.js',
    'if (crc32(bytes.subarray(offset + crcBytes, end), salt) !== bytes.readUInt32LE(offset))',
    'if (crc32(bytes.subarray(offset + crcBytes, end), salt) === -1)',
    {plan: 'power-failures-tear-the-log.json'},
  ),
  mutant('keep a torn tail of the log', 'P9', 'raftstore/wal/recovery.js', 'await segment.cutBack();', '', {
    // The next write replaces the torn tail. The bug has an effect only if the power fails when that write ends exactly
    // where an old record begins.
    foundBy: 'test/raftstore/write-ahead-log.test.ts',
  }),
  mutant(
    'forget hard states when their log segments are deleted',
    'P8',
    'raftstore/wal/group-state.js',
    'this.hardState = hardState;',
    '',
    {plan: 'restart-after-segment-deletion.json'},
  ),
  mutant(
    'lose the votes in the log',
    'P8',
    'raftstore/wal/log-state.js',
    'hardState = { term, vote: decodeVote(payload), commit: index };',
    'hardState = { term, vote: 0, commit: index };',
  ),
  {
    name: 'clear the log before the checkpoint is durable',
    promiseBroken: 'P10',
    plan: 'power-fails-between-two-syncs.json',
    edits: [
      {
        file: 'ps/checkpoint/partition-checkpointing.js',
        find: 'const files = await writing;',
        replace: 'const files = await writing; await this.parts.release(saved.appliedIndex, true);',
      },
    ],
  },
  {
    name: 'clear the log before a snapshot is durable',
    promiseBroken: 'P10',
    plan: 'power-fails-between-two-syncs.json',
    edits: [
      {
        file: 'ps/checkpoint/partition-snapshots.js',
        find: 'await checkpoints.adopt(index);',
        replace: 'await log.truncatePrefix(index, term);',
      },
      {
        file: 'ps/checkpoint/partition-snapshots.js',
        find: "await log.truncatePrefix(index, term);\n        await env.failpoints.hit('snapshot.install.after')",
        replace: "await checkpoints.adopt(index);\n        await env.failpoints.hit('snapshot.install.after')",
      },
    ],
  },
  mutant(
    'omit the last entry from a snapshot',
    'P3',
    'ps/state/partition-state-machine.js',
    'return task({ ...this.#image, nextDocid',
    'return task({ ...this.#image, appliedIndex: this.appliedIndex + (this.appliedIndex > 1 ? 1 : 0), nextDocid',
  ),
  mutant(
    'copy the state while entries are applied',
    'P3',
    'ps/state/partition-state-machine.js',
    'whilePaused(task) {\n        return this.#turns.run(async () => {',
    'whilePaused(task) {\n        return ((run) => run())(async () => {',
    {plan: 'checkpoint-while-applying.json'},
  ),
  mutant(
    'write to an engine whose disk is nearly full',
    'P11',
    'ps/state/partition-state-machine.js',
    'await this.whenRoom(() => this.engine.prepareWrite());',
    '',
    {
      plan: 'disk-nearly-full.json',
    },
  ),
  mutant(
    'never sync the files of a checkpoint',
    'P9',
    'ps/checkpoint/checkpoints.js',
    'await this.#sync(engine);',
    ';',
  ),
  mutant(
    'lose the delete marks of a checkpoint',
    'P3',
    'engine/segments/manifest.js',
    'if (dead !== null)',
    'if (false)',
  ),
  mutant(
    'lose the deletes that come during a flush or a merge',
    'P3',
    'engine/segments/part-list.js',
    'if (newRow >= 0)',
    'if (false)',
  ),
  mutant(
    'serve a block with a bad checksum',
    'P9',
    'engine/files/block-file.js',
    'checksum === blockChecksum(block, position)',
    'true',
    {foundBy: 'test/engine/segments/faults.test.ts'},
  ),
  mutant(
    'apply twice after a restart',
    'P3',
    'ps/replica/partition-opening.js',
    'const state = new PartitionStateMachine(engine, image, ',
    'const state = new PartitionStateMachine(engine, { ...image, appliedIndex: Math.max(log.firstIndex - 1, image.appliedIndex - 1) }, ',
  ),
  mutant(
    'store no applied index with the data',
    'P3',
    'ps/replica/partition-opening.js',
    'const state = new PartitionStateMachine(engine, image, ',
    'const state = new PartitionStateMachine(engine, { ...image, appliedIndex: log.hardState.commit }, ',
  ),
]
