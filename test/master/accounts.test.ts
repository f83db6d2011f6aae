import {afterAll, beforeAll, expect} from 'vitest'
import {putRecord} from '../../src/meta/repository.js'
import type {TestEtcd} from '../harness/etcd.js'
import {until} from '../harness/until.js'
import {describe, test} from '../harness/with-etcd.js'
import {basic, MasterHarness, signkey, startEtcd} from './cluster-harness.js'

let etcd: TestEtcd
let harness: MasterHarness
beforeAll(async () => {
  etcd = await startEtcd()
  harness = await MasterHarness.start(etcd, 0)
})
afterAll(async () => {
  await harness.stop()
  await etcd.stop()
})

/** Sends a request as `who`, and returns the status, the code, and the data or the error text. */
const as = async (who: string, method: string, path: string, body?: unknown) => {
  const authorization = basic(who, who === 'root' ? signkey : `${who}-password`)
  const {status, code, msg, data} = await harness.call(method, path, body, {authorization})
  return code === 0 ? [status, code, data] : [status, code, msg]
}
const withRole = async (name: string, privileges: Readonly<Record<string, string>>) => {
  await as('root', 'POST', '/roles', {name: `role_${name}`, privileges})
  return as('root', 'POST', '/users', {name, password: `${name}-password`, role_name: `role_${name}`})
}

describe('the authorization header', () => {
  test.each([
    ['without a value is refused', '', 'auth header is empty'],
    ['with another scheme is refused', 'Bearer abc', 'auth header type is invalid'],
    ['with the scheme in lower case is refused', 'basic cm9vdDpzZWNyZXQta2V5', 'auth header type is invalid'],
    ['with nothing after the scheme is refused', 'Basic', 'auth header type is invalid'],
    ['with three words is refused', 'Basic a b', 'auth header type is invalid'],
    ['with invalid base64 is refused', 'Basic cm9v!', 'illegal base64 data at input byte 4'],
    [
      'without a colon is refused',
      `Basic ${Buffer.from('root').toString('base64')}`,
      'auth header credentials is invalid',
    ],
    ['with an unknown user is refused', basic('nobody', 'x'), 'auth header user nobody is invalid'],
    ['with a wrong password is refused', basic('root', 'wrong'), 'auth header password is invalid'],
    ['with an empty password is refused', basic('root', ''), 'auth header password is invalid'],
  ])('%s', async (_, authorization, msg) => {
    const reply = await harness.call('GET', '/dbs', undefined, {authorization})
    expect([reply.status, reply.code, reply.msg]).toEqual([401, 3, msg])
  })

  test('with the stored hash as password is refused', async () => {
    const {value} = (await harness.master.master.dependencies.repository.user('root')) ?? {value: {password: ''}}
    expect(value.password).toMatch(/^scrypt\$/)
    const reply = await harness.call('GET', '/dbs', undefined, {authorization: basic('root', value.password ?? '')})
    expect(reply.code).toBe(3)
  })

  test('may have a password with colons and any other character', async () => {
    await as('root', 'POST', '/users', {name: 'odd', password: 'a:b:ü€', role_name: 'defaultClusterAdmin'})
    expect((await harness.call('GET', '/dbs', undefined, {authorization: basic('odd', 'a:b:ü€')})).code).toBe(0)
  })
})

describe('user records that a real Vearch wrote', () => {
  const write = (name: string, record: unknown) =>
    harness.master.store.transact({then: [putRecord(harness.keys.user(name), record)]})

  test('with a plain-text password are accepted, and the password is hashed when it is changed', async () => {
    await write('old', {name: 'old', password: 'old-password', old_password: 'x', role_name: 'defaultClusterAdmin'})
    expect((await as('old', 'GET', '/dbs'))[1]).toBe(0)
    expect(await as('root', 'PUT', '/users', {name: 'old', password: 'new'})).toEqual([
      200,
      0,
      {name: 'old', role_name: 'defaultClusterAdmin'},
    ])
    const {value} = (await harness.master.master.dependencies.repository.user('old')) ?? {value: {}}
    expect(value).toEqual({name: 'old', role_name: 'defaultClusterAdmin', password: expect.stringMatching(/^scrypt/)})
  })

  test.each([
    ['no password', {name: 'half', role_name: 'defaultClusterAdmin'}, 'auth header password is invalid'],
    ['no role', {name: 'half', password: 'half-password'}, 'role_not_exist:'],
  ])('with %s are denied, and other users are not affected', async (_, record, msg) => {
    await write('half', record)
    expect((await as('half', 'GET', '/dbs')).slice(0, 1)).toEqual([401])
    expect((await as('half', 'GET', '/dbs'))[2]).toBe(msg)
  })

  test('that are not JSON cause a 500, and other users are not affected', async () => {
    await harness.master.store.transact({then: [{type: 'put', key: harness.keys.user('bad'), value: '{'}]})
    expect((await as('bad', 'GET', '/dbs'))[0]).toBe(500)
    expect((await as('root', 'GET', '/dbs'))[1]).toBe(0)
    await harness.master.store.transact({then: [{type: 'delete', key: harness.keys.user('bad')}]})
  })
})

describe('privileges', () => {
  test.each([
    ['ReadOnly', 0, 3],
    ['WriteOnly', 3, 0],
    ['WriteRead', 0, 0],
    ['None', 3, 3],
  ])('%s reads with code %d and writes with code %d', async (privilege, read, write) => {
    const name = `u${privilege}`
    await withRole(name, {ResourceDB: privilege})
    expect((await as(name, 'GET', '/dbs'))[1]).toBe(read)
    const db = `d${privilege}`
    expect((await as(name, 'POST', `/dbs/${db}`))[1]).toBe(write)
    if (write === 0) expect((await as(name, 'DELETE', `/dbs/${db}`))[1]).toBe(0)
    expect(await as(name, 'GET', '/servers')).toEqual([
      401,
      3,
      `authentication_failed:role:role_${name} don't have privilege for resource: ResourceServer`,
    ])
  })

  test('a grant extends a role’s privileges and a revocation removes them, both at once', async () => {
    await withRole('grow', {ResourceDB: 'ReadOnly'})
    expect((await as('grow', 'POST', '/dbs/grown'))[1]).toBe(3)
    const change = (operator: string, privilege: string) =>
      as('root', 'PUT', '/roles', {name: 'role_grow', operator, privileges: {ResourceDB: privilege}})
    expect(await change('Grant', 'WriteOnly')).toEqual([
      200,
      0,
      {name: 'role_grow', privileges: {ResourceDB: 'WriteRead'}},
    ])
    expect((await as('grow', 'POST', '/dbs/grown'))[1]).toBe(0)
    expect((await as('grow', 'GET', '/dbs'))[1]).toBe(0)
    expect((await change('', 'None'))[2]).toEqual({name: 'role_grow', privileges: {ResourceDB: 'WriteRead'}})
    expect(await change('Revoke', 'ReadOnly')).toEqual([200, 0, {name: 'role_grow', privileges: {}}])
    expect((await as('grow', 'GET', '/dbs'))[1]).toBe(3)
    await as('root', 'DELETE', '/dbs/grown')
  })

  test('simultaneous grants are all kept', async () => {
    await as('root', 'POST', '/roles', {name: 'race', privileges: {}})
    const names = ['ResourceDB', 'ResourceSpace', 'ResourceAlias', 'ResourceUser', 'ResourceRole', 'ResourceConfig']
    await Promise.all(
      names.map((name) =>
        as('root', 'PUT', '/roles', {name: 'race', operator: 'Grant', privileges: {[name]: 'ReadOnly'}}),
      ),
    )
    expect(Object.keys((await as('root', 'GET', '/roles/race'))[2].privileges).sort()).toEqual([...names].sort())
  })

  test('ResourceAll is not a wildcard, and a GET that changes something counts as a write', async () => {
    await withRole('wide', {ResourceAll: 'ReadOnly'})
    expect((await as('wide', 'GET', '/routers'))[1]).toBe(0)
    expect((await as('wide', 'GET', '/dbs'))[1]).toBe(3)
    expect((await as('wide', 'GET', '/clean_lock'))[1]).toBe(3)
    expect((await as('wide', 'GET', '/schedule/clean_task'))[1]).toBe(3)
  })

  test('a user whose role was deleted is denied', async () => {
    await withRole('orphan', {ResourceDB: 'ReadOnly'})
    await as('root', 'DELETE', '/roles/role_orphan')
    expect(await as('orphan', 'GET', '/dbs')).toEqual([401, 190, 'role_not_exist:role_orphan'])
  })
})

describe('users', () => {
  const admin = {name: 'admin', password: 'admin-password', role_name: 'defaultClusterAdmin'}

  test('are created, listed without passwords, and deleted', async () => {
    expect(await as('root', 'POST', '/users', admin)).toEqual([200, 0, {name: 'admin'}])
    expect((await as('root', 'POST', '/users', admin)).slice(0, 2)).toEqual([500, 181])
    const [, , shown] = await as('admin', 'GET', '/users/admin')
    expect(shown).toMatchObject({
      name: 'admin',
      role: {name: 'defaultClusterAdmin', privileges: {ResourceDB: 'WriteRead'}},
    })
    expect(JSON.stringify((await as('admin', 'GET', '/users'))[2])).not.toMatch(/password|scrypt/)
    expect((await as('root', 'GET', '/users/none')).slice(0, 2)).toEqual([404, 180])
    expect((await as('root', 'DELETE', '/users/none')).slice(0, 2)).toEqual([500, 180])
  })

  test.each([
    ['a bad name', {...admin, name: '1x'}, 6],
    ['the name root', {...admin, name: 'rOOt'}, 6],
    ['the role root', {...admin, name: 'x', role_name: 'root'}, 6],
    ['no role', {name: 'x', password: 'p'}, 6],
    ['an unknown role', {...admin, name: 'x', role_name: 'none'}, 190],
    ['no password', {name: 'x', role_name: 'defaultClusterAdmin'}, 6],
    ['an empty password', {...admin, name: 'x', password: ''}, 6],
  ])('are not created with %s', async (_, body, code) => {
    expect((await as('root', 'POST', '/users', body)).slice(0, 2)).toEqual([500, code])
  })

  test('change their password with the old one, root resets it without, and other users can do neither', async () => {
    const put = (who: string, body: unknown) => as(who, 'PUT', '/users', body)
    await as('root', 'POST', '/users', {...admin, name: 'eve', password: 'eve-password'})
    expect((await put('eve', {name: 'admin', password: 'stolen', old_password: 'admin-password'})).slice(0, 2)).toEqual(
      [401, 3],
    )
    expect((await put('admin', {name: 'admin', password: 'p2'})).slice(0, 2)).toEqual([500, 6])
    expect((await put('admin', {name: 'admin', password: 'p2', old_password: 'wrong'})).slice(0, 2)).toEqual([401, 3])
    expect((await put('admin', {name: 'admin', password: 'admin-password', old_password: 'admin-password'}))[1]).toBe(6)
    expect(await put('admin', {name: 'admin', password: 'p2', old_password: 'admin-password'})).toEqual([
      200,
      0,
      {name: 'admin', role_name: 'defaultClusterAdmin'},
    ])
    expect((await as('admin', 'GET', '/dbs'))[2]).toBe('auth header password is invalid')
    expect((await put('root', {name: 'admin', password: 'admin-password'}))[1]).toBe(0)
    expect((await as('admin', 'GET', '/dbs'))[1]).toBe(0)
    expect((await put('root', {name: 'root', password: 'x'}))[1]).toBe(6)
    expect((await put('root', {name: 'none', password: 'x'})).slice(0, 2)).toEqual([500, 180])
  })

  test('get another role in a separate request, and only root grants root', async () => {
    const put = (who: string, body: unknown) => as(who, 'PUT', '/users', body)
    expect((await put('root', {name: 'eve', role_name: 'defaultSpaceAdmin', password: 'x'}))[1]).toBe(6)
    expect((await put('root', {name: 'eve', role_name: 'none'})).slice(0, 2)).toEqual([500, 190])
    expect((await put('eve', {name: 'eve', role_name: 'root'})).slice(0, 2)).toEqual([401, 3])
    expect((await put('root', {name: 'root', role_name: 'defaultSpaceAdmin'}))[1]).toBe(6)
    expect(await put('root', {name: 'eve', role_name: 'defaultSpaceAdmin'})).toEqual([
      200,
      0,
      {name: 'eve', role_name: 'defaultSpaceAdmin'},
    ])
    expect((await as('eve', 'GET', '/users'))[1]).toBe(3)
    expect((await as('eve', 'GET', '/dbs/none/spaces'))[1]).toBe(200)
    expect((await put('root', {name: 'eve', role_name: 'root'}))[1]).toBe(0)
    expect((await as('eve', 'GET', '/users'))[1]).toBe(0)
  })

  test('cannot delete root', async () => {
    expect((await as('root', 'DELETE', '/users/RoOt')).slice(0, 2)).toEqual([500, 6])
  })

  test('can change root’s own password, and the cluster’s processes can still use the signkey', async () => {
    expect((await as('root', 'PUT', '/users', {name: 'root', password: 'other', old_password: signkey}))[1]).toBe(0)
    expect((await as('root', 'GET', '/dbs'))[1]).toBe(3)
    const path = `/register_router?clusterName=${harness.cluster}`
    expect((await harness.call('POST', path, undefined, {authorization: basic('root', signkey)})).code).toBe(0)
    const again = {name: 'root', password: signkey, old_password: 'other'}
    expect((await harness.call('PUT', '/users', again, {authorization: basic('root', 'other')})).code).toBe(0)
  })
})

describe('roles', () => {
  test('are created, listed without the built-in ones, and deleted', async () => {
    const role = {name: 'r1', privileges: {ResourceDB: 'ReadOnly'}}
    expect(await as('root', 'POST', '/roles', role)).toEqual([200, 0, role])
    expect((await as('root', 'POST', '/roles', role)).slice(0, 2)).toEqual([500, 191])
    expect((await as('root', 'POST', '/roles', {...role, name: 'defaultSpaceAdmin'})).slice(0, 2)).toEqual([500, 191])
    expect((await as('root', 'GET', '/roles'))[2]).toContainEqual(role)
    expect(JSON.stringify((await as('root', 'GET', '/roles'))[2])).not.toContain('defaultSpaceAdmin')
    expect((await as('root', 'GET', '/roles/defaultSpaceAdmin'))[2].privileges.ResourceAlias).toBe('ReadOnly')
    expect((await as('root', 'GET', '/roles/none')).slice(0, 2)).toEqual([404, 190])
    expect(await as('root', 'DELETE', '/roles/defaultSpaceAdmin')).toEqual([200, 0, undefined])
    expect(await as('root', 'DELETE', '/roles/r1')).toEqual([200, 0, undefined])
    expect((await as('root', 'DELETE', '/roles/r1')).slice(0, 2)).toEqual([500, 190])
  })

  test.each([
    ['an unknown resource', {name: 'x', privileges: {ResourceX: 'ReadOnly'}}, 500, 6],
    ['an unknown privilege', {name: 'x', privileges: {ResourceDB: 'All'}}, 500, 6],
    ['the name root', {name: 'Root', privileges: {}}, 500, 6],
    ['privileges that are a list', {name: 'x', privileges: []}, 400, 1],
  ])('are not created with %s', async (_, body, status, code) => {
    expect((await as('root', 'POST', '/roles', body)).slice(0, 2)).toEqual([status, code])
  })

  test('are not changed by an unknown operator, and unknown ones cannot be changed', async () => {
    const change = (name: string, operator: string) => as('root', 'PUT', '/roles', {name, operator, privileges: {}})
    expect((await change('role_grow', 'Add')).slice(0, 2)).toEqual([500, 6])
    expect((await change('none', 'Grant')).slice(0, 2)).toEqual([500, 190])
    expect((await change('defaultSpaceAdmin', 'Grant')).slice(0, 2)).toEqual([500, 190])
  })
})

describe('an account that manages users and roles', () => {
  const own = {ResourceUser: 'WriteRead', ResourceRole: 'WriteRead', ResourceDB: 'ReadOnly'}
  const account = (name: string, role_name: string) => ({name, password: `${name}-password`, role_name})
  const change = (name: string, operator: string, privileges: object) => ({name, operator, privileges})
  beforeAll(async () => {
    await withRole('clerk', own)
    await withRole('boss', {...own, ResourceDB: 'WriteRead'})
    await withRole('weak', {ResourceDB: 'ReadOnly', ResourceSpace: 'None'})
    await withRole('deputy', {})
    await as('root', 'PUT', '/users', {name: 'deputy', role_name: 'root'})
  })

  test.each([
    ['create a stronger user', 'POST', '/users', account('made', 'defaultClusterAdmin')],
    ['take a stronger role', 'PUT', '/users', {name: 'clerk', role_name: 'role_boss'}],
    ['give a stronger role', 'PUT', '/users', {name: 'weak', role_name: 'defaultDocumentAdmin'}],
    ['demote a stronger user', 'PUT', '/users', {name: 'boss', role_name: 'role_weak'}],
    ['demote a user with the role root', 'PUT', '/users', {name: 'deputy', role_name: 'role_weak'}],
    ['set the password of a stronger user', 'PUT', '/users', {name: 'boss', password: 'mine'}],
    ['delete a stronger user', 'DELETE', '/users/boss', undefined],
    ['delete a user with the role root', 'DELETE', '/users/deputy', undefined],
    ['create a stronger role', 'POST', '/roles', {name: 'made', privileges: {ResourceAll: 'ReadOnly'}}],
    ['extend its own role', 'PUT', '/roles', change('role_clerk', 'Grant', {ResourceDB: 'WriteOnly'})],
    ['extend another role', 'PUT', '/roles', change('role_weak', 'Grant', {ResourceDocument: 'ReadOnly'})],
    ['cut a stronger role', 'PUT', '/roles', change('role_boss', 'Revoke', {ResourceDB: 'ReadOnly'})],
    ['delete a stronger role', 'DELETE', '/roles/role_boss', undefined],
  ])('cannot %s', async (_, method, path, body) => {
    const accounts = () => Promise.all([as('root', 'GET', '/users'), as('root', 'GET', '/roles')])
    const before = await accounts()
    expect(await as('clerk', method, path, body)).toEqual([401, 3, expect.stringContaining("user:[clerk] can't")])
    expect(await accounts()).toEqual(before)
  })

  test('can give, change and delete what is within its own role', async () => {
    const steps = [
      ['POST', '/roles', {name: 'small', privileges: {ResourceDB: 'ReadOnly'}}],
      ['PUT', '/roles', change('small', 'Grant', {ResourceUser: 'WriteOnly'})],
      ['POST', '/users', account('made', 'small')],
      ['PUT', '/users', {name: 'made', role_name: 'role_clerk'}],
      ['PUT', '/users', {name: 'made', role_name: 'small'}],
      ['PUT', '/roles', change('small', 'Revoke', {ResourceUser: 'WriteOnly'})],
      ['DELETE', '/roles/small'],
      ['DELETE', '/users/made'],
    ] as const
    for (const [method, path, body] of steps) expect((await as('clerk', method, path, body))[1], path).toBe(0)
    expect((await as('clerk', 'DELETE', '/users/made'))[1]).toBe(180)
  })
})

test('skip_auth gives every client all privileges', async () => {
  const open = await MasterHarness.start(etcd, 0, {skipAuth: true})
  expect((await open.call('POST', '/dbs/d', undefined, {authorization: ''})).code).toBe(0)
  expect(
    (await open.call('POST', `/register_router?clusterName=${open.cluster}`, undefined, {authorization: ''})).code,
  ).toBe(0)
  await open.stop()
})

test('limited_db_num allows one db', async () => {
  const limited = await MasterHarness.start(etcd, 0, {limitedDbNum: true})
  expect((await limited.call('POST', '/dbs/a')).code).toBe(0)
  expect(await limited.call('POST', '/dbs/b')).toMatchObject({status: 400, code: 6})
  await limited.stop()
})

test('root keeps its password when the signkey is another one, and the next start and the refusal say so', async () => {
  const own = await MasterHarness.start(etcd, 0)
  expect(own.master.master.notice).toBeNull()
  expect(await own.call('PUT', '/users', {name: 'root', password: 'of its own', old_password: signkey})).toMatchObject({
    code: 0,
  })
  const refused = await own.call('GET', '/dbs')
  expect([refused.status, refused.code]).toEqual([401, 3])
  expect(refused.msg).toMatch(/^auth header password is invalid: it is the signkey, but root has/)
  expect((await own.addMaster()).master.notice).toMatch(/the password of root is not the signkey/)
  await own.stop()
})

test('the empty password of a root that was made without a signkey is refused, and the next start replaces it', async () => {
  const own = await MasterHarness.start(etcd, 0)
  const {users, dependencies} = own.master.master
  await dependencies.repository.store.transact({
    then: [{type: 'delete', key: dependencies.repository.keys.user('root')}],
  })
  await users.bootstrap('')
  const statusWith = async (password: string) =>
    (await own.call('GET', '/dbs', undefined, {authorization: basic('root', password)})).status
  await until('the signkey is refused', async () => (await statusWith(signkey)) === 401)
  expect(await statusWith('')).toBe(401)
  expect((await own.addMaster()).master.notice).toBeNull()
  await until('the signkey is accepted', async () => (await statusWith(signkey)) === 200)
  await own.stop()
})
