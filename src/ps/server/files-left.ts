/** Keeps partitions from exhausting the file descriptors of the process, which its log and its connections need as well. */
import type {OpenFiles} from '../../env/disk.js'
import {exhausted} from '../../errors/coded-error.js'

/** The descriptors budgeted for an open partition, with headroom for the segments that writes add. */
const filesEach = 24
/** The share of the limit that is reserved for checkpoints, index builds and other work. */
const othersShare = 0.1

/** Partitions that are being opened, whose files are not open yet. */
let opening = 0

/** Runs `open` if `files` says that there are enough descriptors for one more partition. Errors: PARTITION_RESOURCE_EXHAUSTED. */
export async function withFilesLeft<T>(files: OpenFiles | null, open: () => Promise<T>): Promise<T> {
  if (files === null) return await open()
  if (files.open + (opening + 1) * filesEach > files.limit * (1 - othersShare)) {
    throw exhausted(
      `the process may have ${files.limit} files open and has ${files.open}, which leaves none for another partition; ` +
        'start it with a higher limit: LimitNOFILE=65536 in its systemd unit, or ulimit -n 65536 in the shell that starts it',
    )
  }
  opening++
  try {
    return await open()
  } finally {
    opening--
  }
}
