import {describe, expect, test} from 'vitest'
import {type LogFields, silentLog} from '../../src/env/log.js'
import {systemRandom} from '../../src/env/random.js'
import {Authenticator, claimedUser} from '../../src/http/auth.js'
import {basic} from '../harness/cluster.js'
import {VirtualClock} from '../harness/virtual-clock.js'

const hashMs = 50

/** Users whose password is `right`, on a simulated clock, with a hash that takes time and is counted. */
function logins(signkeys = {signkey: 'key', second_signkey: ''}) {
  const clock = new VirtualClock()
  const lines: LogFields[] = []
  const hashed: string[] = []
  const passwords = new Map(Object.entries({ann: 'right', bob: 'right', root: 'key'}))
  const accounts = {
    user: async (name: string) => (passwords.has(name) ? {name, password: `${name} ${passwords.get(name)}`} : null),
    role: async () => null,
  }
  const seen = new Set<string>()
  const matches = (password: string, stored: string) => stored.split(' ')[1] === password
  const recall = (password: string, stored: string) => (seen.has(stored) ? matches(password, stored) : null)
  const verify = async (password: string, stored: string) => {
    hashed.push(password)
    await clock.sleep(hashMs)
    if (matches(password, stored)) seen.add(stored)
    return matches(password, stored)
  }
  const log = {...silentLog, warn: (event: string, fields?: LogFields) => void lines.push({event, ...fields})}
  const authenticator = new Authenticator(accounts, {verify, recall}, signkeys, {clock, log, random: systemRandom})
  const timed = async (work: Promise<unknown>) => {
    const fromMs = clock.nowMs()
    const status = await work.then(
      () => 200,
      (fault: {status: number}) => fault.status,
    )
    return {status, ms: clock.nowMs() - fromMs}
  }
  const login = (user: string, password: string, connection = {remoteAddress: '10.0.0.1'}) =>
    timed(authenticator.requireUser(basic(user, password), connection))
  const register = (password: string) => timed(authenticator.requireSignkey(basic('root', password), {}))
  const guess = (user: string, count: number) =>
    Promise.all(Array.from({length: count}, (_, at) => login(user, `guess ${at}`)))
  return {clock, lines, hashed, passwords, login, register, guess}
}

test('the user that a request names is known without its password', () => {
  expect([basic('ann', 'wrong'), 'Bearer x', undefined].map(claimedUser)).toEqual(['ann', null, null])
})

test('nodes may have either signkey, but never an empty one, and a wrong one is logged', async () => {
  const {register, lines} = logins({signkey: 'old', second_signkey: 'new'})
  const answers = await Promise.all(['old', 'new', '', 'other'].map(register))
  expect(answers.map(({status}) => status)).toEqual([200, 200, 401, 401])
  expect(lines).toHaveLength(2)
  expect((await logins().register('')).status).toBe(401)
})

describe('wrong passwords', () => {
  test('are answered later and later, until the client has stopped for a while', async () => {
    const {login, clock} = logins()
    await login('ann', 'right')
    const delays = []
    for (let at = 0; at < 7; at++) delays.push((await login('ann', `guess ${at}`)).ms)
    expect(delays).toEqual([0, 50, 100, 200, 400, 500, 500])
    await clock.sleep(61_000)
    expect(await login('ann', 'typo')).toEqual({status: 401, ms: 0})
  })

  test('wait for each other if they differ, and cost no hash once the right one is known', async () => {
    const {login, guess, hashed} = logins()
    await login('ann', 'right')
    await login('bob', 'right')
    const guesses = guess('ann', 100)
    const repeats = Promise.all(Array.from({length: 100}, () => login('bob', 'outdated')))
    expect(await login('ann', 'right')).toEqual({status: 200, ms: 0})
    expect((await guesses).filter(({ms}) => ms === 8_000)).toHaveLength(81)
    expect(Math.max(...(await repeats).map(({ms}) => ms))).toBe(500)
    expect(hashed).toEqual(['right', 'right'])
  })

  test('are logged without the password or an unknown name, in a bounded number of lines', async () => {
    const {login, guess, lines, clock} = logins()
    await guess('ann', 10)
    await login('my secret', 'x')
    const line = {event: 'auth.login.failed', client: '10.0.0.1'}
    expect(lines).toEqual([
      ...[1, 2, 4, 8].map((failures) => ({...line, user: 'ann', failures})),
      {...line, user: null, failures: 1},
    ])
    for (let at = 0; at < 200; at++) await login('eve', 'x', {remoteAddress: `10.0.1.${at}`})
    expect(lines).toHaveLength(60)
    await clock.sleep(60_000)
    await login('eve', 'x')
    expect(lines.at(-1)).toMatchObject({linesLeftOut: 145})
  })

  test('include the one that was right before a change, also on the same connection', async () => {
    const {login, passwords} = logins()
    const connection = {remoteAddress: '10.0.0.1'}
    await login('ann', 'right', connection)
    await login('ann', 'new')
    passwords.set('ann', 'new')
    expect([(await login('ann', 'right', connection)).status, (await login('ann', 'new')).status]).toEqual([401, 200])
  })
})

describe('the first login', () => {
  test('of many connections with one password takes one hash', async () => {
    const {login, hashed} = logins()
    const answers = await Promise.all(Array.from({length: 500}, () => login('ann', 'right')))
    expect([new Set(answers.map(({status}) => status)), hashed]).toEqual([new Set([200]), ['right']])
  })

  test.each([
    ['of another user', 'ann', 'bob', 'right', '10.0.0.1', hashMs],
    ['of root with the signkey', 'root', 'root', 'key', '10.0.0.1', hashMs],
    ['from another address', 'ann', 'ann', 'right', '10.0.0.2', 250],
    ['of the same user from the same address', 'ann', 'ann', 'right', '10.0.0.1', 250],
  ])('%s does not wait for 1,000 guesses', async (_, guessed, user, password, remoteAddress, msMax) => {
    const {login, guess, clock, hashed} = logins()
    void guess(guessed, 1_000)
    await clock.sleep(3_010)
    expect(hashed.length).toBeLessThanOrEqual(17)
    const {status, ms} = await login(user, password, {remoteAddress})
    clock.stop()
    expect(status).toBe(200)
    expect(ms).toBeLessThanOrEqual(msMax)
  })

  test.each([100, 1_010, 5_020, 20_130, 40_070])(
    'after %d ms beside 300 clients that go on guessing from its address takes less than half of its time limit',
    async (atMs) => {
      const {login, clock} = logins()
      for (let client = 0; client < 300; client++) {
        void (async () => {
          for (let at = 0; ; at++) await login('ann', `guess ${client} ${at}`)
        })()
      }
      await clock.sleep(atMs)
      const {status, ms} = await login('ann', 'right')
      clock.stop()
      expect(status).toBe(200)
      expect(ms).toBeLessThan(5_000)
    },
  )

  test('that is lost among guesses succeeds when it is repeated', async () => {
    const {login, guess, clock} = logins()
    await login('ann', 'typo')
    void guess('ann', 500)
    const first = login('ann', 'right')
    await clock.sleep(1_010)
    expect((await login('ann', 'right')).ms).toBeLessThanOrEqual(250)
    expect((await first).status).toBe(200)
    clock.stop()
  })
})
