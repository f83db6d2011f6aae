/** Masters and routers that serve HTTPS, and a certificate that is renewed while they run. */
import {copyFile, readFile, writeFile} from 'node:fs/promises'
import {request} from 'node:https'
import {dirname, join} from 'node:path'
import type {TLSSocket} from 'node:tls'
import {Agent, fetch} from 'undici'
import {expect, it, onTestFinished} from 'vitest'
import {Client} from '../../src/client/client.js'
import {Authority} from '../harness/certificates.js'
import {basic} from '../harness/cluster.js'
import {runCli, runJson, untilHealthy} from '../harness/run-cli.js'
import {until} from '../harness/until.js'
import {WholeCluster} from '../harness/whole-cluster.js'

it('masters and routers serve HTTPS to clients with a certificate, also with a renewed one', async () => {
  const authority = await Authority.make()
  const [{cert_file, key_file}, client, renewed] = [
    await authority.sign('node'),
    await authority.sign('client'),
    await authority.sign('renewed'),
  ]
  const tables = `[tls]
cert_file = "${cert_file}"
key_file = "${key_file}"
ca_file = "${authority.ca_file}"
http = true
http_mutual = true
`
  const cluster = await WholeCluster.start({directory: join(authority.directory, 'cluster'), tables})
  const ca = await readFile(authority.ca_file)
  const own = {cert: await readFile(client.cert_file), key: await readFile(client.key_file)}
  /** The status of the answer, and for whom the router's certificate was issued. */
  const ask = (certificate: object) =>
    new Promise<readonly [number | undefined, string | string[] | undefined]>((resolve, reject) => {
      const headers = {authorization: basic('root', 'secret')}
      const url = `${cluster.url.replace('http:', 'https:')}/dbs`
      const call = request(url, {ca, headers, agent: false, ...certificate}, (answer) => {
        resolve([answer.statusCode, (answer.socket as TLSSocket).getPeerCertificate().subject.CN])
        answer.resume()
      })
      call.on('error', reject).end()
    })
  try {
    expect(await ask(own)).toEqual([200, 'node'])
    await expect(ask({})).rejects.toThrow()
    await expect(fetch(`${cluster.url}/dbs`)).rejects.toThrow()
    // The command, and the router that asks the master for it, use HTTPS too.
    expect(await runJson(['db', 'create', 'shop', '-y', '--conf', cluster.conf])).toMatchObject({code: 0})
    const dispatcher = new Agent({connect: {ca, ...own}})
    onTestFinished(() => dispatcher.destroy())
    const program = new Client(cluster.url.replace('http:', 'https:'), {
      password: 'secret',
      fetch: (url, init) => fetch(url, {...init, dispatcher}),
    })
    expect(await program.dbs()).toContain('shop')
    await untilHealthy(cluster.conf)
    await expectMismatchesToBlameNoProcess(cluster.conf, tables, authority.ca_file)
    await expectRefusalsToBeExplained(cluster.conf, authority)
    await copyFile(renewed.key_file, key_file)
    await copyFile(renewed.cert_file, cert_file)
    await until('the renewed certificate is used', async () => (await ask(own))[1] === 'renewed', 30_000)
    expect((await runCli(['master', 'members', '--conf', cluster.conf])).stdout).toContain('up')
  } finally {
    await cluster.process.end('SIGKILL')
    await authority.remove()
  }
})

/** Asks with the cluster's configuration file, and with other client certificates in the flags. */
async function expectRefusalsToBeExplained(conf: string, authority: Authority): Promise<void> {
  const create = async (...flags: string[]) =>
    (await runJson(['db', 'create', 'own', '-y', '--conf', conf, ...flags])).body.error
  const flagsOf = ({cert_file, key_file}: {cert_file: string; key_file: string}) => [
    '--cert',
    cert_file,
    '--key',
    key_file,
  ]
  const [own, old] = [await authority.sign('own', '127.0.0.1', 'clientAuth'), await authority.sign('old')]
  await authority.renew('old', -1)
  expect((await create(...flagsOf(old)))?.message).toContain('the client certificate expired at')
  const ofServer = await authority.sign('server', '127.0.0.1', 'serverAuth')
  expect((await create(...flagsOf(ofServer)))?.message).toContain('lacks clientAuth')
  expect(await create('--cert', own.cert_file)).toMatchObject({
    outcome: 'rejected',
    message: expect.stringMatching(/:\d+: tlsv13 alert certificate required$/),
  })
  expect(await create(...flagsOf({...own, key_file: old.key_file}))).toMatchObject({
    outcome: 'rejected',
    message: expect.stringMatching(/:\d+: key values mismatch$/),
  })
  expect(await create(...flagsOf(own))).toBeUndefined()
  expect(await create('--cacert', authority.ca_file)).toMatchObject({code: 'DB_EXIST'})
}

/** Asks a healthy cluster with copies of its configuration file in which `[tls]` is wrong. */
async function expectMismatchesToBlameNoProcess(conf: string, tables: string, ca_file: string): Promise<void> {
  const other = await Authority.make()
  onTestFinished(() => other.remove())
  const [text, copy] = [await readFile(conf, 'utf8'), join(dirname(conf), 'copy.toml')]
  for (const wrong of [
    '',
    tables.replace('http = true\nhttp_mutual = true', ''),
    tables.replace(ca_file, other.ca_file),
  ]) {
    await writeFile(copy, text.replace(tables, wrong))
    const {stdout} = await runCli(['doctor', '--conf', copy])
    expect(stdout).toContain('its TLS settings and those of this command do not match')
    expect(stdout).not.toMatch(/kill|another program|frozen/)
    expect((await runCli(['health', '--conf', copy])).stdout).toContain('UNKNOWN')
  }
  const {error} = (await runJson(['db', 'create', 'other', '-y', '--conf', copy])).body
  expect(error).toMatchObject({outcome: 'rejected', message: expect.stringContaining('certificate')})
}
