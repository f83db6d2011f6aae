/** The program of an engine process. Only `engine-process.ts` starts it. */
import {Socket} from 'node:net'
import {Worker} from 'node:worker_threads'
import {openZvecEngine} from '../engine/zvec-engine.js'
import {systemClock} from '../env/clock.js'
import {silentLog} from '../env/log.js'
import {MemoryRelease} from '../env/memory-release.js'
import {skipSyncs} from '../env/skip-syncs.js'
import {channelDescriptor, channelVersion} from './channel.js'
import {EngineServer} from './engine-server.js'

if (process.argv[2] !== channelVersion) throw new Error('another version was installed meanwhile: restart the server')

/**
 * Standard input ends when the server has ended. A thread of its own waits for that, because this one may be inside zvec, and
 * would go on writing to files that the next server has replaced.
 */
const endWithServer = `
const input = new (require('node:net').Socket)({fd: 0})
input.on('error', () => {}).on('close', () => process.kill(process.pid, 'SIGKILL')).resume()`
new Worker(endWithServer, {eval: true})

// A terminal and systemd send these to the server too, which needs its engines until it has stopped.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {})

// zvec syncs dozens of files whenever it seals a segment, while all reads wait. Its files are never opened after a crash, and the
// server syncs those that are kept.
skipSyncs()

new EngineServer(new Socket({fd: channelDescriptor}), openZvecEngine, systemClock)
new MemoryRelease({clock: systemClock, log: silentLog}).start()
