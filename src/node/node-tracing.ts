/** The tracer of a process, which all of its roles share. Only loaded if the configuration asks for traces. */
import type {Config, TracerConfig} from '../config/config.js'
import type {Env} from '../env/env.js'
import {request} from '../env/net/node-request.js'
import {type RequestTracing, routerTracing, serverTracing} from '../requests/role-tracing.js'
import {SpanExporter} from '../requests/span-exporter.js'
import {Tracer} from '../requests/tracer.js'

export interface NodeTracing {
  readonly router: RequestTracing
  readonly server: RequestTracing
  stop(): Promise<void>
}

export function nodeTracing(
  env: Env,
  {global}: Pick<Config, 'global'>,
  {sample_type: sampleType, sample_param: sampleParam, headers: lines}: TracerConfig,
  {url, version}: {readonly url: string; readonly version: string},
): NodeTracing {
  const given = lines
    .map((line) => line.split(/:(.*)/))
    .map(([name = '', value = '']) => [name.toLowerCase(), value.trim()])
  const headers = {...Object.fromEntries(given), 'content-type': 'application/json'}
  const exporter = new SpanExporter({
    env,
    version,
    resource: {'service.name': global.name, 'service.version': version},
    send: async (body, signal) => {
      const answer = await request(url, {method: 'POST', headers, body, signal})
      await answer.body.dump()
      return answer.statusCode
    },
  })
  const tracer = new Tracer({env, sampleType, sampleParam, exporter})
  return {router: routerTracing(tracer), server: serverTracing(tracer), stop: () => exporter.stop()}
}
