/**
 * The routes as OpenAPI 3.1, made from the code that serves them, so that the description cannot differ from it: each
 * route's handler is run with a `BodyProbe` instead of a body, and with services that do nothing. What it reads is what
 * it accepts.
 */
import type {RequestContext} from '../entity/request.js'
import {type AskedKey, anyListType, anyType, BodyProbe} from './body-probe.js'
import type {RouteSpec} from './route.js'

type Json = Readonly<Record<string, unknown>>

interface ReadKey {
  readonly type: string
  /** The name of the object in the value, if the route reads one. */
  readonly struct: string | null
}

/** The keys of each object that a route reads, by Vearch's name for the object. */
type Structs = Map<string, Map<string, ReadKey>>

interface ReadRequest {
  /** Null if the route reads no body. */
  readonly root: string | null
  readonly structs: Structs
  readonly query: ReadonlySet<string>
}

/**
 * An object for which every property is a function that calls its arguments and returns the same kind of object. With
 * it as its services, a handler does nothing but read the request.
 */
export function idleServices<T>(): T {
  const idle: unknown = new Proxy(() => {}, {
    get: (_, name) => (name === 'then' || typeof name === 'symbol' ? undefined : idle),
    apply: (_, __, given: readonly unknown[]) => {
      for (const argument of given)
        if (typeof argument === 'function' && argument !== idle) quietly(argument as () => unknown)
      return idle
    },
  })
  return idle as T
}

/** What a handler makes of the answers of idle services does not matter. */
function quietly(work: () => unknown): void {
  try {
    Promise.resolve(work()).catch(() => {})
  } catch {
    // It has read the request before.
  }
}

export function openApi(specs: readonly RouteSpec[], version: string): Json {
  const schemas = new Map<string, Json>([['Answer', answerSchema]])
  const paths: Record<string, Record<string, Json>> = {}
  for (const spec of specs) {
    const path = spec.path.replace(/:(\w+)/g, '{$1}')
    const request = readRequest(spec)
    const names = nameSchemas(request.structs, schemas)
    paths[path] = {...paths[path], [spec.method.toLowerCase()]: operation(spec, request, names)}
  }
  return {
    openapi: '3.1.0',
    info: {title: 'Vearch', version, license: {name: 'Apache-2.0', identifier: 'Apache-2.0'}},
    security: [{account: []}],
    paths,
    components: {
      securitySchemes: {account: {type: 'http', scheme: 'basic'}},
      schemas: Object.fromEntries(schemas),
    },
  }
}

function readRequest(spec: RouteSpec): ReadRequest {
  const structs: Structs = new Map()
  const query = new Set<string>()
  const seen = new Set<string>()
  const waiting: (readonly string[])[] = [[]]
  let root: string | null = null
  for (let path = waiting.shift(); path !== undefined; path = waiting.shift()) {
    const asked: AskedKey[] = []
    for (const hasValues of [false, true]) {
      const body = new BodyProbe(path, hasValues, (key) => asked.push(key))
      quietly(() => spec.handler(requestWith(body, query), contextOfNobody))
      if (body.struct !== '') root = body.struct
    }
    for (const {of, key, type, isNested, isLeaf, child} of asked) {
      const keys = structs.getOrInsertComputed(of.struct, () => new Map<string, ReadKey>())
      keys.set(key, {type, struct: child?.struct || keys.get(key)?.struct || null})
      const place = `${of.struct}.${key}`
      if (!isLeaf || !isNested || seen.has(place)) continue
      seen.add(place)
      waiting.push([...path, key])
    }
  }
  return {root, structs, query}
}

function requestWith(body: BodyProbe, query: Set<string>): Parameters<RouteSpec['handler']>[0] {
  const noQuery = new Proxy<Record<string, string | undefined>>(
    {},
    {
      get: (_, name) => {
        if (typeof name === 'string') query.add(name)
        return undefined
      },
    },
  )
  const rest = {params: {}, rawBody: new Uint8Array() as never, url: '', headers: {}, remoteAddress: '', pieces: null}
  return {...rest, body, query: noQuery}
}

const contextOfNobody = idleServices<RequestContext>()

/**
 * Adds the objects to the schemas. Two routes may read different keys of an object with the same name; then the name of
 * the second gets a number.
 */
function nameSchemas(structs: Structs, schemas: Map<string, Json>): ReadonlyMap<string, string> {
  const names = new Map<string, string>()
  for (const [struct, keys] of structs) {
    const text = JSON.stringify([...keys])
    let name = struct
    for (let next = 2; schemas.has(name) && texts.get(schemas.get(name) as Json) !== text; next++)
      name = `${struct}${next}`
    names.set(struct, name)
    if (schemas.has(name)) continue
    // Entered before its properties are made, because an object may hold others of its kind.
    const schema: Record<string, unknown> = {type: 'object'}
    texts.set(schema, text)
    schemas.set(name, schema)
  }
  for (const [struct, keys] of structs) {
    const schema = schemas.get(names.get(struct) ?? '') as Record<string, unknown>
    schema.properties = Object.fromEntries([...keys].map(([key, read]) => [key, schemaOf(read, names)]))
  }
  return names
}

/** What each schema was made of. */
const texts = new WeakMap<Json, string>()

const integers: Readonly<Record<string, Json>> = {
  int: {type: 'integer'},
  int32: {type: 'integer', minimum: -(2 ** 31), maximum: 2 ** 31 - 1},
  uint8: {type: 'integer', minimum: 0, maximum: 255},
  uint32: {type: 'integer', minimum: 0, maximum: 2 ** 32 - 1},
  uint64: {type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER},
}

function schemaOf({type, struct}: ReadKey, names: ReadonlyMap<string, string>): Json {
  const inner = struct === null ? {} : {$ref: `#/components/schemas/${names.get(struct)}`}
  if (type === anyType) return inner
  if (type === anyListType) return {type: 'array', items: inner}
  if (type === 'map[string]string') return {type: 'object', additionalProperties: {type: 'string'}}
  if (type.startsWith('[]')) return {type: 'array', items: schemaOf({type: type.slice(2), struct: null}, names)}
  if (type === 'bool') return {type: 'boolean'}
  return integers[type] ?? {type: type === 'float64' ? 'number' : 'string'}
}

function operation(
  {method, path, auth, body}: RouteSpec,
  request: ReadRequest,
  names: ReadonlyMap<string, string>,
): Json {
  const {root, query} = request
  const parameters = [
    ...[...path.matchAll(/:(\w+)/g)].map(([, name]) => ({name, in: 'path', required: true, schema: {type: 'string'}})),
    {name: 'timeout', in: 'query', description: 'milliseconds', schema: {type: 'integer', minimum: 1}},
    ...[...query].map((name) => ({name, in: 'query', schema: {type: 'string'}})),
  ]
  const schema = root === null ? null : {$ref: `#/components/schemas/${names.get(root)}`}
  const [, tag = 'cluster'] = path.split('/')
  return {
    operationId: `${method.toLowerCase()}${path.replace(/\W+(\w)/g, (_, first: string) => first.toUpperCase()).replace(/\W/g, '')}`,
    tags: [tag || 'cluster'],
    parameters,
    ...(schema === null ? {} : {requestBody: {required: body !== 'optional', content: {'application/json': {schema}}}}),
    ...(auth === 'none' ? {security: []} : {}),
    responses: {
      200: {description: 'the data, or an error of a master', content: answerContent},
      default: {description: 'an error', content: answerContent},
    },
  }
}

const answerContent = {'application/json': {schema: {$ref: '#/components/schemas/Answer'}}}

/** `envelope.ts` writes it. */
const answerSchema: Json = {
  type: 'object',
  required: ['code'],
  properties: {
    code: {type: 'integer', description: '0 for success'},
    request_id: {type: 'string'},
    msg: {type: 'string', description: 'why it failed'},
    data: {},
    outcome: {const: 'unknown', description: 'set if a write may have happened although it failed'},
  },
}
