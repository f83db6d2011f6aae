/** Two teams on one cluster. Everything of the other team has `blue` in its name or its text. */
import {expect, vi} from 'vitest'
import type {BackupStorage} from '../../src/entity/backup.js'
import {resources} from '../../src/entity/role.js'
import {App} from '../../src/http/app.js'
import {idleServices} from '../../src/http/openapi.js'
import {masterApp} from '../../src/http/routes/master.js'
import {routerApp} from '../../src/http/routes/router.js'
import {storageParameters} from '../backup/backup-harness.js'
import {request, type TestCluster} from '../harness/cluster.js'
import {until} from '../harness/until.js'

export const everything = Object.fromEntries(resources.map((resource) => [resource, 'WriteRead']))
const fields = [
  {name: 'tenant', type: 'string', index: {name: 'tenant', type: 'SCALAR'}},
  {name: 'n', type: 'integer', index: {name: 'n', type: 'SCALAR'}},
  {name: 'text', type: 'string', index: {name: 'text', type: 'FTS'}},
  {name: 'v', type: 'vector', dimension: 2, index: {name: 'v', type: 'FLAT', params: {metric_type: 'L2'}}},
]
export const schema = (name: string) => ({name, partition_num: 2, replica_num: 1, fields})
export const where = (field: string, operator: string, value: unknown) => ({
  filters: {operator: 'AND', conditions: [{field, operator, value}]},
})
export const any = where('n', '>=', 0)
export const near = {vectors: [{field: 'v', feature: [0, 0]}]}

/** All that an app registers, except the patterns by which routers pass requests on. */
function routesOf(makeApp: typeof masterApp | typeof routerApp): string[] {
  const add = vi.spyOn(App.prototype, 'add')
  makeApp(idleServices(), {process: idleServices(), console: idleServices()})
  const routes = add.mock.calls.map(([method, path]) => `${method} ${path}`)
  add.mockRestore()
  return routes.filter((route) => !route.endsWith('*'))
}

export const [ofMasters, ofRouters] = [routesOf(masterApp), routesOf(routerApp)]

export type Caller = ReturnType<Teams['caller']>
export type Teams = ReturnType<typeof teamsOf>

export function teamsOf(cluster: TestCluster, backups: BackupStorage) {
  /** Asks the first router by default, and returns the envelope without its request id. */
  function caller(authorization: string) {
    return async (line: string, body?: unknown, url = cluster.routers[0]?.url ?? '') => {
      const [method = '', path = ''] = line.split(' ')
      const answer = await request(url, method, path, method === 'GET' ? undefined : body, authorization)
      const {code, msg, data} = answer.body
      // biome-ignore lint/suspicious/noExplicitAny: each route has data of its own
      return {status: answer.status, code, msg, data: data as any}
    }
  }

  async function keyOf(name: string, role_name: string, api_key = {}) {
    const {key} = await cluster.ask<{key: string}>('POST', '/users', {name, role_name, api_key})
    return caller(`Bearer ${key}`)
  }

  async function fill(db_name: string, space_name: string, text: string): Promise<void> {
    await cluster.ask('POST', `/dbs/${db_name}/spaces?timeout=30000`, schema(space_name))
    const documents = [{_id: 'one', n: 1, text, v: [1, 1]}]
    await cluster.ask('POST', '/document/upsert', {db_name, space_name, documents})
  }

  async function completed(ask: ReturnType<typeof caller>, path: string): Promise<void> {
    await until(`${path} is completed`, async () => (await ask(`GET ${path}/progress`)).data?.status === 'completed')
  }

  /** A request that its route would carry out for this space. */
  function requestFor(route: string, db: string, space: string): [line: string, body: unknown] {
    const values: Record<string, string> = {
      ...{db, db_name: db, space, space_name: space, alias_name: `${space}_alias`, version_id: 'v1'},
      ...{index_name: 'n', field_name: 'more', user: space, user_name: space, role: space, role_name: space},
    }
    const at = {db_name: db, space_name: space}
    const storage = storageParameters(backups)
    const bodies: [RegExp, unknown][] = [
      [/upsert/, {...at, documents: [{_id: 'two', v: [2, 2]}]}],
      [/update/, {...at, ...any, set: {n: 5}}],
      [/search/, {...at, ...near}],
      [/document\/index/, {database: db, space, field: 'n', index: {name: 'n', type: 'SCALAR'}}],
      [/document/, {...at, ...any}],
      [/POST \/backup/, {command: 'backup', version_id: route.includes('spaces') ? 'v1' : 'v2', ...storage}],
      [/backup/, storage],
      [/spaces$/, schema(space)],
      [/indexes$/, {indexes: [{name: 'n', type: 'SCALAR', field_name: 'n'}]}],
      [/fields$/, {fields: [{name: 'more', type: 'integer'}]}],
      [/:field_name/, {type: 'long'}],
      [/users/, {name: space, password: 'taken over'}],
      [/./, at],
    ]
    return [route.replace(/:(\w+)/g, (_, name) => values[name] ?? '1'), bodies.find(([of]) => of.test(route))?.[1]]
  }

  /** Creates the spaces, roles, keys and backups of both teams. Returns the red team's key, which has all privileges. */
  async function settle() {
    for (const db of ['red', 'blue1', 'shared']) await cluster.ask('POST', `/dbs/${db}`)
    for (const place of ['red/items', 'shared/red', 'blue1/blue1', 'shared/blue1']) {
      const [db = '', space = ''] = place.split('/')
      await fill(db, space, place.includes('blue') ? 'blueprint' : 'own')
    }
    await cluster.ask('POST', '/alias/blue1_alias/dbs/shared/spaces/blue1')
    const confined_to = ['red', 'red2', 'shared/red', 'shared/red_copy']
    await cluster.ask('POST', '/roles', {name: 'red', privileges: everything, confined_to})
    await cluster.ask('POST', '/roles', {name: 'blue1', privileges: everything, confined_to: ['blue1']})
    await keyOf('blue1', 'blue1')
    const red = await keyOf('red', 'red')
    for (const db of ['blue1', 'shared']) {
      const space = `/backup/dbs/${db}/spaces/blue1`
      await cluster.ask('POST', space, {command: 'backup', version_id: 'v1', ...storageParameters(backups)})
      await completed(caller(cluster.authorization ?? ''), `${space}/versions/v1`)
    }
    return red
  }

  /** Asks every route of masters and routers for what the blue team has. */
  async function expectNothingOfBlue(red: ReturnType<typeof caller>): Promise<void> {
    /** These have the same answer for every place, and it must not name the others. */
    const general = ['GET /', 'GET /openapi.json', 'GET /config/slow_search_isolation', 'GET /dbs', 'GET /alias']
    const inSharedDb = ['GET /dbs/:db_name', 'GET /dbs/:db_name/spaces']
    const theirs = () =>
      Promise.all([
        ...['/dbs', '/alias', '/roles', '/users/blue1'].map((path) => cluster.ask('GET', path)),
        ...['blue1', 'shared'].flatMap((db_name) => [
          cluster.ask('GET', `/cache/dbs/${db_name}/spaces/blue1`),
          cluster.ask('GET', `/backup/dbs/${db_name}/spaces/blue1/versions/v1/progress`),
          cluster.ask('POST', '/document/scroll', {db_name, space_name: 'blue1'}),
        ]),
      ])
    const before = await theirs()
    const [master, router] = [cluster.masters[0]?.url, cluster.routers[0]?.url]
    const asked = [
      ...ofMasters.map((route) => [route, master] as const),
      ...[...new Set([...ofMasters, ...ofRouters])].map((route) => [route, router] as const),
    ]
    expect(asked.length).toBeGreaterThan(150)
    const trying = asked.map(async ([route, url]) => {
      for (const db of ['blue1', 'shared']) {
        const answer = await red(...requestFor(route, db, 'blue1'), url)
        const ofAbsent = await red(...requestFor(route, db.replace('blue1', 'absent'), 'absent'), url)
        const label = `${route} at ${url === master ? 'the master' : 'the router'}: ${JSON.stringify(answer).slice(0, 300)}`
        expect(JSON.stringify(ofAbsent), label).not.toContain('blue')
        // The overview has the time at which it was taken.
        if (route === 'GET /ui/cluster') continue
        expect(JSON.stringify(answer).replaceAll('blue1', 'absent'), label).toBe(JSON.stringify(ofAbsent))
        if (general.includes(route) || (db === 'shared' && inSharedDb.includes(route))) continue
        // Routers lack some routes of masters, and the files of the page are the same for all.
        if (answer.code === -1 && (answer.status === 404 || route === 'GET /ui')) continue
        expect(answer.msg, label).toMatch(/don't have privilege|^alias_not_exist|^auth header/)
      }
    })
    await Promise.all(trying)
    expect(await theirs()).toEqual(before)
  }

  return {caller, keyOf, fill, completed, requestFor, settle, expectNothingOfBlue}
}
