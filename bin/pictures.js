#!/usr/bin/env node
/**
 * Makes the README's pictures, `docs/images/page.png` and `repl.png`: it starts a cluster on free ports, imports pages of the manual with
 * `--embed`, and searches it in a browser and in a terminal.
 *
 * It needs a build, `chromium`, `tmux` and `pngquant` on the path, and the package for local models (`docs/text.md`).
 */
import {execFileSync, spawn} from 'node:child_process'
import {once} from 'node:events'
import {mkdirSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs'
import {createServer} from 'node:net'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {setTimeout as delay} from 'node:timers/promises'
import {chromium} from 'playwright-core'
import {embeddedToml} from '../dist/src/config/embedded.js'

const pages = ['accounts', 'backup', 'install', 'operations', 'reliability', 'repair', 'upgrade'].map(
  (name) => `docs/${name}.md`,
)
const question = 'what to do when the disk is full'
const session = [
  'partitions list | where state == "ok" | select id db space leader replicas',
  `documents search notes/docs 'copy all data to another place' --limit 2`,
  'ids next',
]
const [columns, rows] = [112, 60]
const waitMsMax = 60_000
/** Black, red, green, yellow, blue, magenta, cyan, white. */
const palette = ['#7d8a85', '#ff8a7f', '#5fd0ba', '#efb64f', '#8ab4f8', '#bda9ff', '#7fd4e8', '#e6ece9']

const root = join(import.meta.dirname, '..')
const program = join(root, 'bin', 'run.cjs')
const executablePath = ['pngquant', 'tmux', 'chromium'].map(pathOf).at(-1)
const directory = mkdtempSync(join(tmpdir(), 'pictures-'))
const conf = join(directory, 'config.toml')
const env = {
  ...process.env,
  VEARCH_CONF: conf,
  XDG_CONFIG_HOME: directory,
  XDG_STATE_HOME: directory,
  VEARCHCTL_LANG: 'en',
}
/** What has to be ended, the last first. */
const started = [() => rmSync(directory, {recursive: true, force: true})]

try {
  const names = ['api', 'store', 'storePeer', 'router', 'rpc', 'heartbeat', 'replicate']
  const ports = await Promise.all(names.map(async (name) => [name, await freePort()]))
  writeFileSync(conf, embeddedToml(directory, Object.fromEntries(ports)))
  await serve('node', 'start', 'all')
  const imported = ['documents', 'import', ...pages, '--into', 'notes/docs', '--create', '--embed', 'text', '--yes']
  execFileSync(process.execPath, [program, ...imported], {cwd: root, env, stdio: 'inherit'})
  const browser = await chromium.launch({executablePath})
  started.push(() => browser.close())
  const page = await browser.newPage({viewport: {width: 1280, height: 760}, deviceScaleFactor: 1.5, locale: 'en'})

  await page.goto(await serve('documents', 'search', 'notes/docs', '--page'))
  // The first search of a process also loads its code.
  for (const text of ['backup', question]) {
    await page.getByRole('searchbox').fill(text)
    await page
      .locator('mark', {hasText: text.split(' ').at(-1)})
      .first()
      .waitFor()
    await page.getByText('that an exact search finds').waitFor()
    await page.getByText('Counts are of the best').waitFor()
  }
  save('page.png', await page.screenshot())

  await page.goto('about:blank')
  const style = `display: inline-block; margin: 0; padding: 20px 24px; background: #101514; color: ${palette[7]};
    font: 14px / 20px 'JetBrains Mono', monospace; font-variant-ligatures: none`
  await page.setContent(`<body style="background: #101514"><pre style="${style}">${asHtml(await replScreen())}</pre>`)
  save('repl.png', await page.locator('pre').screenshot())
} finally {
  for (const end of started.reverse()) await end()
}

function pathOf(name) {
  try {
    return execFileSync('which', [name], {encoding: 'utf8'}).trim()
  } catch {
    throw new Error(`${name} is not on the path: install it`)
  }
}

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const {port} = server.address()
  server.close()
  return port
}

/** Starts a command that keeps running, and returns what it prints when it is ready. */
async function serve(...words) {
  const child = spawn(process.execPath, [program, ...words], {cwd: root, env, stdio: ['ignore', 'pipe', 'inherit']})
  const ended = once(child, 'exit')
  started.push(() => child.kill('SIGINT') && ended)
  const [printed] = await Promise.race([once(child.stdout, 'data'), ended.then(() => [null])])
  if (printed === null) throw new Error(`vearchctl ${words.join(' ')} has ended`)
  return String(printed).trim()
}

/** Types the session into a tmux of its own, and returns the screen with its colours. */
async function replScreen() {
  const tmux = (...words) =>
    execFileSync('tmux', ['-u', '-f', '/dev/null', '-S', join(directory, 'tmux'), ...words], {
      cwd: root,
      env,
      encoding: 'utf8',
    })
  const prompts = async (count) => {
    for (const deadlineMs = Date.now() + waitMsMax; ; await delay(100)) {
      const screen = tmux('capture-pane', '-p')
      if (/^error/im.test(screen) || Date.now() > deadlineMs) throw new Error(`the REPL shows:\n${screen.trimEnd()}`)
      if (screen.match(/^\S.* ps>/gm)?.length === count) return
    }
  }
  tmux('new-session', '-d', '-x', `${columns}`, '-y', `${rows}`, process.execPath, program)
  started.push(() => tmux('kill-server'))
  await prompts(1)
  for (const [at, line] of session.entries()) {
    tmux('send-keys', '-l', line)
    tmux('send-keys', 'Enter')
    await prompts(at + 2)
  }
  return tmux('capture-pane', '-p', '-e').trimEnd()
}

/** Knows bold, dim and the 16 colours of text. */
function asHtml(screen) {
  let look = {}
  const [first, ...parts] = screen.replaceAll('&', '&amp;').replaceAll('<', '&lt;').split('\u001b[')
  const spans = parts.map((part) => {
    const end = part.indexOf('m')
    for (const code of part.slice(0, end).split(';').map(Number)) {
      if (code === 0) look = {}
      if (code === 1) look['font-weight'] = 700
      if (code === 2) look.opacity = 0.65
      if (/^[39]\d$/.test(code)) look.color = palette[code % 10] ?? 'inherit'
    }
    const style = Object.entries(look).map((rule) => rule.join(':'))
    return `<span style="${style.join(';')}">${part.slice(end + 1)}</span>`
  })
  return first + spans.join('')
}

function save(name, input) {
  mkdirSync(join(root, 'docs', 'images'), {recursive: true})
  writeFileSync(
    join(root, 'docs', 'images', name),
    execFileSync('pngquant', ['--strip', '--nofs', '128', '-'], {input}),
  )
}
