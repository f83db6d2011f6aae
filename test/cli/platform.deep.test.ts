/** A start on a machine that cannot load lmdb. Its loader takes the platform and the compiled part from the environment. */
import {spawnSync} from 'node:child_process'
import {existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {afterAll, expect, test} from 'vitest'
import {embeddedToml} from '../../src/config/embedded.js'
import {binary} from '../harness/cluster.js'
import {freeBase} from '../harness/etcd.js'

const directory = mkdtempSync(join(tmpdir(), 'platform-test-'))
const compiled = `node_modules/@lmdb/lmdb-linux-${process.arch}/node.napi.glibc.node`
afterAll(() => rmSync(directory, {recursive: true, force: true}))

async function start(words: string, variables: Readonly<Record<string, string>>) {
  let port = await freeBase(30)
  const toml = embeddedToml('./vearch-data').replace(/(?<=port = )\d+/g, () => `${port++}`)
  writeFileSync(join(directory, 'config.toml'), toml)
  return spawnSync(process.execPath, [binary, ...words.split(' '), '--conf', 'config.toml'], {
    cwd: directory,
    env: {...process.env, VEARCH_ETCD_BIN: '/nonexistent', ...variables},
    encoding: 'utf8',
    timeout: 120_000,
  })
}

test.each(['node start all', 'node start all --detach', 'node start all --processes 2', 'master etcd migrate --yes'])(
  '%s names a processor without a compiled part as the cause',
  async (words) => {
    const {status, stderr} = await start(words, {npm_config_arch: 'riscv64'})
    expect(stderr).toMatch(
      /error: a native package cannot be loaded on .*arch=riscv64.*\nhint: .*without --omit=optional/,
    )
    expect(status).toBe(29)
  },
)

test.skipIf(!existsSync(compiled))('a glibc that is too old is named as the cause', async () => {
  const built = join(directory, 'build', 'Release')
  mkdirSync(built, {recursive: true})
  const needingNewer = readFileSync(compiled, 'latin1').replaceAll('GLIBC_2.34', 'GLIBC_9.99')
  writeFileSync(join(built, 'lmdb.node'), needingNewer, 'latin1')
  const {status, stderr} = await start('node start all', {LMDB_PREBUILD: directory})
  expect(stderr).toMatch(/error: the libraries of this system are too old: .* GLIBC_9\.99\nhint: .*glibc 2\.34/)
  expect(status).toBe(29)
})
