/** The program of a worker. `bin/bundles.js` makes `dist/engine-worker.cjs` of it. */
import {serveTasks} from './serve-tasks.js'
import {engineTasks} from './tasks.js'

serveTasks(engineTasks)
