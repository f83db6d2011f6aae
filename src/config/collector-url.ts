const otlpPort = '4318'
/** The UDP ports of Jaeger's former agent. Jaeger takes OTLP on the same host. */
const agentPorts = new Set(['5775', '6831', '6832'])

/**
 * The address to which traces are sent, for `tracer.host`: a host, `host:port` or a whole address. Null if it is none of
 * these.
 */
export function collectorUrl(host: string): string | null {
  const isWhole = /^https?:\/\//i.test(host)
  const text = isWhole ? host : `http://${host}`
  if (/\s/.test(host) || (!isWhole && host.includes('://')) || !URL.canParse(text)) return null
  const url = new URL(text)
  if (agentPorts.has(url.port) || (!isWhole && !/:\d+(?:\/|$)/.test(host))) url.port = otlpPort
  if (url.pathname === '/') url.pathname = '/v1/traces'
  return url.href
}
