#!/usr/bin/env node
/**
 * Makes a clone ready to run its programs: installs dependencies, compiles the sources and writes the manifest of the
 * commands. It is plain JavaScript without imports from `src`, because it runs before any of these exist. Each
 * step is skipped if its result exists already. Runs in the same clone wait for each other.
 *
 * It is also the package's `prepare` script. npm runs that after an installation in the clone, and it is the only
 * script that npm runs for a package installed from a git URL. In both cases npm installs the dependencies.
 */
import {spawnSync} from 'node:child_process'
import {existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import './check-node.cjs'

const root = join(import.meta.dirname, '..')
const {npm_lifecycle_event: event, npm_config_global: isGlobal, _PACOTE_NO_PREPARE_: isFromGit} = process.env
const isCalledByNpm = event === 'prepare'

// A package that was unpacked and is installed from its folder is compiled already.
if (!existsSync(join(root, 'src'))) process.exit()

// npm 7 to 11 install a git URL globally as a link to their own clone, which they remove afterwards.
if (isCalledByNpm && isGlobal === 'true' && isFromGit !== undefined) {
  process.stderr.write(`npm cannot install a git URL globally: it would leave a link to nothing. This works, with the same URL:
  npm install -g "$(npm pack --silent URL)"
`)
  process.exit(1)
}

const built = join('dist', '.built')
const tests = ['chaos', 'check', 'faults', 'fuzz', 'harness', 'sim'].map((name) => join('test', name))
const sources = ['src', 'bin', 'commands', 'ui', 'demo', 'bench', ...tests, 'tsconfig.json', 'package.json']
const lacksPackages = () => !isCalledByNpm && !isInstalled() && !isLink('node_modules')
const isOutdated = () => changedAt(built) < Math.max(...sources.map(changedAt))

if (!lacksPackages() && !isOutdated()) process.exit()
await lock()
if (lacksPackages()) run('npm', ['ci', '--include=dev', '--no-audit', '--no-fund', '--loglevel=error'])
if (isOutdated()) {
  if (isCalledByNpm && !existsSync(join(root, 'node_modules', 'typescript'))) {
    process.stderr.write('vearchctl is not compiled, for want of devDependencies: node bin/prepare.js does both\n')
    process.exit()
  }
  rmSync(join(root, 'dist'), {recursive: true, force: true})
  run('npm', ['run', '--silent', 'build'])
  writeFileSync(join(root, built), '')
}

/** Waits until no other process prepares this clone: each would remove the files that the other writes. */
async function lock() {
  // `npm ci` runs this script again, under the lock of its caller.
  if (process.env.VEARCHCTL_LOCKED_CLONE === root) return
  const file = join(root, '.cache', 'prepare.lock')
  mkdirSync(dirname(file), {recursive: true})
  for (let hasTold = false; !tryLock(file); await delay(200)) {
    const holder = runningHolder(file)
    if (holder === null) rmSync(file, {force: true})
    else if (!hasTold) {
      process.stderr.write(
        `> waiting for process ${holder}, which is building this clone. If no build is running, delete ${file}\n`,
      )
      hasTold = true
    }
  }
  process.env.VEARCHCTL_LOCKED_CLONE = root
  process.on('exit', () => rmSync(file, {force: true}))
}

function tryLock(file) {
  try {
    writeFileSync(file, String(process.pid), {flag: 'wx'})
    return true
  } catch (thrown) {
    if (thrown.code === 'EEXIST') return false
    throw thrown
  }
}

/** Returns null if the lock is gone, or was left by a process that was interrupted. */
function runningHolder(file) {
  try {
    const pid = Number(readFileSync(file, 'utf8'))
    return pid !== process.pid && process.kill(pid, 0) ? pid : null
  } catch {
    return null
  }
}

/**
 * Whether `node_modules` has the packages that the lock file names, whenever npm wrote either of them. Packages for
 * other platforms may be missing.
 */
function isInstalled() {
  const found = packagesIn(join('node_modules', '.package-lock.json'))
  return Object.entries(packagesIn('package-lock.json')).every(
    ([path, {version, optional, devOptional, peer}]) =>
      path === '' || optional || devOptional || peer || found[path]?.version === version,
  )
}

function packagesIn(lock) {
  const path = join(root, lock)
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')).packages : {}
}

/** A linked folder belongs to another checkout, and `npm ci` would empty it. */
function isLink(path) {
  return lstatSync(join(root, path), {throwIfNoEntry: false})?.isSymbolicLink() ?? false
}

/** The latest modification time in a file or folder, in milliseconds, or 0 if it does not exist. */
function changedAt(path) {
  const absolute = join(root, path)
  if (!existsSync(absolute)) return 0
  const {mtimeMs} = statSync(absolute)
  if (!statSync(absolute).isDirectory()) return mtimeMs
  return Math.max(mtimeMs, ...readdirSync(absolute).map((name) => changedAt(join(path, name))))
}

function run(command, args) {
  process.stderr.write(`> ${command} ${args.join(' ')}\n`)
  const {status} = spawnSync(command, args, {cwd: root, stdio: ['ignore', 2, 2], shell: process.platform === 'win32'})
  if (status !== 0) process.exit(status ?? 1)
}
