import {lintConfig} from '../../../config/lint.js'
import {type ConfigFinding, type LoadedConfig, requireConfig} from '../../../config/loaded.js'
import {nearestName} from '../../../config/nearest.js'
import {allKeys} from '../../../config/schema.js'
import {sentence} from '../../../entity/sentence.js'
import type {Env} from '../../../env/env.js'
import {allowsClientAuth, expiryOf} from '../../../env/net/certificate.js'
import {notFound} from '../../../errors/coded-error.js'
import type {Listing} from '../listing.js'
import {readBytes} from '../text-file.js'
import {readConfig} from './read-config.js'

export interface ConfigRow {
  readonly key: string
  /** `***` for a secret that is set. */
  readonly value: unknown
  readonly origin: 'file' | 'embedded' | 'default' | 'derived'
  readonly line: number | null
  readonly why: string | null
}

/** The effective values, optionally of one table or key. Errors: CONFIG_ERROR with all faults of the file; NOT_FOUND. */
export async function showConfig(env: Env, path: string | null, part: string | null): Promise<Listing<ConfigRow>> {
  const loaded = await readConfig(env, path)
  requireConfig(loaded)
  const isAsked = (key: string) => part === null || [key, unnumbered(key)].some((name) => isBelow(name, part))
  if (part !== null && !allKeys.some((key) => isBelow(key, unnumbered(part)))) {
    const nearest = allKeys.find((key) => key.endsWith(`.${part}`)) ?? nearestName(part, allKeys)
    const hint = nearest === null ? 'vearchctl config show' : sentence`did you mean ${nearest}?`
    throw notFound(sentence`${part} is no table or key of the configuration`, hint)
  }
  const rows = loaded.values
    .filter(({key}) => isAsked(key))
    .map(
      ({key, value, origin, isSecret}): ConfigRow => ({
        key,
        value: isSecret && String(value) !== '' ? '***' : value,
        origin: origin.from === 'file' && path === null ? 'embedded' : origin.from,
        line: origin.from === 'file' && path !== null ? origin.line : null,
        why: origin.from === 'file' ? null : origin.why,
      }),
    )
  return {rows, source: loaded.path, warnings: []}
}

const unnumbered = (key: string) => key.replace(/\[\d+\]/, '')
const isBelow = (key: string, part: string) => `${key}.`.startsWith(`${part}.`)

/** All findings on a file: first errors, then warnings, then notes. */
export async function checkConfig(env: Env, path: string | null): Promise<Listing<ConfigFinding>> {
  const loaded = await readConfig(env, path)
  const order = ['error', 'warning', 'note']
  const rows = [...loaded.findings, ...lintConfig(loaded), ...(await certificateFindings(env, loaded))].sort(
    (a, b) => order.indexOf(a.severity) - order.indexOf(b.severity) || (a.line ?? 0) - (b.line ?? 0),
  )
  const worst = rows[0]?.severity
  const exit = worst === 'error' ? 'critical' : worst === 'warning' ? 'degraded' : 'ok'
  return {rows, source: loaded.path, warnings: [], exit}
}

/** A certificate that cannot be read is only a note, because the configuration may be that of another machine. */
async function certificateFindings({disk, clock}: Env, {values, config}: LoadedConfig): Promise<ConfigFinding[]> {
  const factsOf = (pem: Uint8Array) => ({...expiryOf(pem), isForClients: allowsClientAuth(pem)})
  const findings: ConfigFinding[] = []
  for (const {key, value, origin} of values.filter(({key}) => key === 'tls.cert_file' || key === 'tls.ca_file')) {
    const place = {key, line: origin.from === 'file' ? origin.line : null}
    const found = await readBytes(disk, String(value))
      .then(factsOf)
      .catch(() => null)
    if (found === null) {
      const text = sentence`no certificate can be read from this file, so its expiry was not checked`
      findings.push({severity: 'note', ...place, text, hint: sentence`check the path on the machine of the node`})
    } else if (found.expiresAtMs <= clock.wallMs()) {
      const text = sentence`the certificate ${found.name} expired at ${new Date(found.expiresAtMs).toISOString()}`
      findings.push({severity: 'warning', ...place, text, hint: sentence`replace the file`})
    } else if (key === 'tls.cert_file' && !found.isForClients && (config?.tls?.mutual || config?.tls?.http_mutual)) {
      const text = sentence`the other nodes would refuse the certificate ${found.name}, because it is not for clients`
      const hint = sentence`issue it with the extended key usages serverAuth and clientAuth`
      findings.push({severity: 'warning', ...place, text, hint})
    }
  }
  return findings
}
