import {appendFile, readFile} from 'node:fs/promises'
import {expect} from 'vitest'
import {Authority} from '../harness/certificates.js'
import {until} from '../harness/until.js'
import {test} from '../harness/with-etcd.js'
import {ClusterUnderFault} from './cluster-under-fault.js'

test('a certificate is named before and after it expires, and renewing it needs no restart', async () => {
  const authority = await Authority.make()
  const files = Object.entries({...(await authority.sign('node')), ca_file: authority.ca_file})
  const global = `[tls]\n${files.map(([key, path]) => `${key} = "${path}"`).join('\n')}`
  const under = await ClusterUnderFault.start({ps: 1, global})
  const {operator} = under
  try {
    expect((await operator.run('doctor', 'VC152')).code).toBe(0)

    await authority.renew('node', 10)
    await operator.says(['doctor', 'VC152'], /VC152 +warning +node 1 .*CN=node expires at .* within 10 days/)
    // Its etcd uses the certificate, although the master serves no HTTPS.
    await operator.says(['doctor', 'VC152'], /VC152 +warning +master .*CN=node expires at .* within 10 days/)
    await operator.says(['health'], /^OK /m)
    await until('the metric shows the new certificate', async () => (await daysLeftByMetric(under)) === 10)

    await authority.renew('node', -1)
    const {code} = await operator.names(
      'a certificate expires',
      ['doctor'],
      /VC152 +critical +node 1 .*CN=node expired at/,
    )
    expect(code).toBe(11)
    expect((await operator.run('doctor')).stdout).not.toMatch(/another program|kill -9/)
    const {stdout} = await operator.run('health', '--explain')
    expect(stdout).toMatch(/a certificate expires or has expired/)
    expect(stdout).not.toMatch(/^OK |cut off or frozen/m)
    expect((await operator.run('why', 'node', '1')).stdout).toMatch(/certificate/)

    await authority.renew('node', 365)
    await operator.isHealthyAfter('a new certificate')
    expect((await operator.run('doctor', 'VC152')).code).toBe(0)

    await appendFile(authority.ca_file, await readFile(authority.ca_file))
    const asksForRestart = async () =>
      /tls\.authority\.changed.*restart/.test((await operator.run('node', 'logs', '1')).stdout)
    await until('the server asks for a restart', asksForRestart, 30_000)
  } finally {
    await under.stop()
    await authority.remove()
  }
})

async function daysLeftByMetric({cluster}: ClusterUnderFault): Promise<number> {
  const [, port] = /monitor_port = (\d+)/.exec(await readFile(cluster.servers[0]?.conf ?? '', 'utf8')) ?? []
  const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text()
  const [, seconds] = /^vearch_tls_certificate_expiry_timestamp_seconds\S* (\S+)$/m.exec(text) ?? []
  return Math.round((Number(seconds) - Date.now() / 1_000) / 86_400)
}
