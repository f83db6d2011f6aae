/** Raft groups on real logs and sockets: acknowledged entries survive every failure of nodes. */
import {afterEach, describe, expect, it} from 'vitest'
import {nodeId} from '../../../src/entity/ids.js'
import type {Address} from '../../../src/env/net/network.js'
import {CodedError} from '../../../src/errors/coded-error.js'
import {WriteOrder} from '../../../src/ps/calls/write-order.js'
import {startTcpProxy, type TcpProxy} from '../../harness/tcp-proxy.js'
import {until} from '../../harness/until.js'
import {type Node, group as partition, RaftGroup} from './raft-group.js'

let group: RaftGroup
afterEach(() => group.stop())

const texts = (count: number, name = 'n') => Array.from({length: count}, (_, at) => `${name}${at}`)
const others = (node: Node) => group.up.filter(({id}) => id !== node.id)

describe('a group of three', () => {
  it('has one leader, applies acknowledged entries on every node, and answers with the result', async () => {
    group = await RaftGroup.start(3)
    const results = []
    for (const text of texts(20)) results.push(await group.propose(text))
    expect(results).toEqual(texts(20).map((text) => `${text}!`))
    expect(await group.agree()).toEqual(texts(20))
  })

  it('writes simultaneous proposals together', async () => {
    group = await RaftGroup.start(3)
    const leader = await group.leader()
    await group.propose('first')
    leader.machine.calls.length = 0
    await Promise.all(texts(512).map((text) => leader.replica.propose(Buffer.from(text))))
    expect(leader.machine.calls.length).toBeLessThan(20)
    expect(await group.agree()).toHaveLength(513)
  })

  it('names the leader when a follower refuses a proposal', async () => {
    group = await RaftGroup.start(3)
    const leader = await group.leader()
    const [follower] = others(leader)
    await until('the follower knows the leader', async () => follower?.replica.leadership.leader === leader.id)
    await expect(follower?.replica.propose(Buffer.from('x'))).rejects.toMatchObject({
      errorName: 'PARTITION_NOT_LEADER',
      outcome: 'rejected',
      facts: {leader: leader.id},
    })
  })

  it('continues without its leader, and every acknowledged entry is on all nodes once they are back', async () => {
    group = await RaftGroup.start(3)
    const acknowledged: string[] = []
    for (let round = 0; round < 4; round++) {
      for (const text of texts(10, `r${round}-`)) {
        await group.propose(text)
        acknowledged.push(text)
      }
      const leader = await group.leader()
      await leader.kill()
      await group.propose(`without ${round}`)
      acknowledged.push(`without ${round}`)
      await leader.start(group.initial)
    }
    expect(await group.agree()).toEqual(acknowledged)
  })

  it('elects another leader when the leader’s disk is full, and accepts the old one as a member when there is room', async () => {
    group = await RaftGroup.start(3)
    const leader = await group.leader()
    await group.propose('before')
    leader.isDiskFull = true
    const caught = leader.replica.propose(Buffer.from('caught')).catch((thrown: CodedError) => thrown.outcome)
    await until('another node leads', async () => (await group.leader()).id !== leader.id)
    await (await group.leader()).replica.readBarrier()
    await group.propose('meanwhile')
    leader.isDiskFull = false
    expect(['unknown', 'caught!']).toContain(await caught)
    expect(await group.agree()).toEqual(['before', 'caught', 'meanwhile'])
  })

  it('loses nothing when all nodes are killed at once, whatever the order in which they restart', async () => {
    group = await RaftGroup.start(3)
    const acknowledged = texts(100)
    const leader = await group.leader()
    await Promise.all(acknowledged.map((text) => leader.replica.propose(Buffer.from(text))))
    for (const order of [
      [1, 2, 3],
      [3, 1, 2],
      [2, 3, 1],
    ]) {
      await Promise.all(group.nodes.map((node) => node.kill()))
      for (const id of order) await group.node(id).start(group.initial)
      await group.propose(`after ${order}`)
      acknowledged.push(`after ${order}`)
      expect(await group.agree()).toEqual(acknowledged)
    }
  })

  it('acknowledges nothing without a majority, and reports an unknown outcome instead of a rejection', async () => {
    group = await RaftGroup.start(3)
    const leader = await group.leader()
    await group.propose('before')
    await Promise.all(others(leader).map((node) => node.kill()))
    const result = leader.replica.propose(Buffer.from('alone')).catch((thrown: unknown) => thrown)
    await until('the leader has stepped down', async () => leader.replica.leadership.leader === null)
    expect(await result).toMatchObject({outcome: 'unknown'})
    await expect(leader.replica.propose(Buffer.from('later'))).rejects.toMatchObject({
      errorName: 'PARTITION_NO_LEADER',
      outcome: 'rejected',
    })
    await expect(leader.replica.readBarrier()).rejects.toMatchObject({errorName: 'PARTITION_NO_LEADER'})
  })

  it('transfers leadership on request without losing a proposal', async () => {
    group = await RaftGroup.start(3)
    for (const text of texts(5)) await group.propose(text)
    const leader = await group.leader()
    const [next] = others(leader)
    leader.replica.transfer.begin(next?.id ?? leader.id)
    await until('the successor leads', async () => next?.replica.isLeader === true)
    await group.propose('under the new one')
    expect(await group.agree()).toEqual([...texts(5), 'under the new one'])
    const refused = leader.replica.changeMembership({
      kind: 'one',
      change: {action: 'remove', node: nodeId(1)},
    })
    await expect(refused).rejects.toBeInstanceOf(CodedError)
  })
})

describe('a read barrier', () => {
  it('does not let a leader write by a check that it made before another one led', async () => {
    group = await RaftGroup.start(3)
    const leader = await group.leader()
    const [next = leader] = others(leader)
    const handOver = async (from: Node, to: Node) => {
      await group.propose(`to ${to.id}`)
      from.replica.transfer.begin(to.id)
      await until('the successor leads', async () => to.replica.isLeader)
    }
    const late = new WriteOrder(() => leader.replica).checked(['a'], async (propose) => {
      await handOver(leader, next)
      await handOver(next, leader)
      return propose(Buffer.from('late'))
    })
    await expect(late).rejects.toMatchObject({errorName: 'PARTITION_NO_LEADER', outcome: 'rejected'})
  })

  it('lets a read on any member see everything that was acknowledged before', async () => {
    group = await RaftGroup.start(3)
    for (let round = 0; round < 20; round++) {
      await group.propose(`w${round}`)
      await Promise.all(
        group.nodes.map(async ({replica, machine}) => {
          await replica.readBarrier()
          expect(machine.texts).toContain(`w${round}`)
        }),
      )
    }
  })

  it('for what was acknowledged does not wait for a write that is being applied', async () => {
    group = await RaftGroup.start(3)
    await group.propose('before')
    const {replica, machine} = await group.leader()
    await replica.readBarrier()
    let apply = () => {}
    machine.goOn = new Promise((resolve) => {
      apply = resolve
    })
    const write = replica.propose(Buffer.from('slow'))
    await until(
      'the write is being applied',
      () => machine.calls.length > 0 && replica.status().Commit > machine.appliedIndex,
    )
    const committed = replica.readBarrier().then(() => machine.texts.length)
    await replica.readBarrier('acknowledged')
    expect(machine.texts).toEqual(['before'])
    apply()
    expect(await write).toBe('slow!')
    expect(await committed).toBe(2)
  })

  it('for what was acknowledged waits at a new leader until it has applied the writes of the old one', async () => {
    group = await RaftGroup.start(3)
    await group.propose('first')
    const old = await group.leader()
    const followers = others(old)
    await group.agree()
    let apply = () => {}
    const goOn = new Promise<void>((resolve) => {
      apply = resolve
    })
    for (const {machine} of followers) machine.goOn = goOn
    await old.replica.propose(Buffer.from('second'))
    await old.kill()
    const {replica, machine} = await group.leader()
    const barrier = replica.readBarrier('acknowledged').then(() => [...machine.texts])
    expect(machine.texts).toEqual(['first'])
    apply()
    expect(await barrier).toEqual(['first', 'second'])
  })

  it.each(['committed', 'acknowledged'] as const)(
    'for what was %s fails at a leader that was cut off',
    async (scope) => {
      group = await RaftGroup.start(3)
      await group.propose('before')
      const old = await group.leader()
      await old.replica.readBarrier(scope)
      group.isolated.add(old.id)
      const barrier = old.replica.readBarrier(scope).then(
        () => 'passed',
        (thrown: unknown) => (thrown as CodedError).errorName,
      )
      await group.propose('after')
      expect(await barrier).not.toBe('passed')
      expect(old.machine.texts).toEqual(['before'])
    },
  )
})

describe('a member', () => {
  it('that is too far behind receives a snapshot', async () => {
    group = await RaftGroup.start(3)
    await group.propose('first')
    const leader = await group.leader()
    const [late, other] = others(leader)
    await group.agree()
    await late?.kill()
    for (const text of texts(50)) await group.propose(text)
    const lastActive = async (node = other) =>
      (await group.leader()).replica.status().Replicas[node?.id ?? 0]?.LastActive ?? 0
    await until('only the other member is active', async () => (await lastActive()) > (await lastActive(late)) + 100e6)
    for (const node of group.up) await node.checkpoint()
    expect((await group.leader()).log.group(partition).firstIndex).toBeGreaterThan(50)
    await late?.start(group.initial)
    await group.propose('last')
    expect(await group.agree()).toEqual(['first', ...texts(50), 'last'])
    // The member can also restart from the snapshot.
    await late?.kill()
    await late?.start(group.initial)
    await group.propose('again')
    expect(await group.agree()).toEqual(['first', ...texts(50), 'last', 'again'])
  })

  it('that needs entries that are no longer in memory receives them from the disk', async () => {
    group = await RaftGroup.start(3)
    await group.propose('first')
    const leader = await group.leader()
    const [late] = others(leader)
    await late?.kill()
    const big = texts(12).map((text) => text + '·'.repeat(300_000))
    for (const text of big) await group.propose(text)
    await late?.start(group.initial)
    expect(await group.agree()).toEqual(['first', ...big])
  })

  it('that needs entries from the disk waits until other transfers have ended, and delays no proposal', async () => {
    group = await RaftGroup.start(3)
    const leader = await group.leader()
    const [late] = others(leader)
    await late?.kill()
    const big = texts(12).map((text) => text + '·'.repeat(300_000))
    for (const text of big) await group.propose(text)
    let release = () => {}
    const busy = new Promise<void>((resolve) => {
      release = resolve
    })
    for (const {catchingUp} of group.up) void catchingUp.run(() => busy)
    await late?.start(group.initial)
    await until('the leader has heard from the member', async () => {
      const {Replicas = {}} = (await group.leader()).replica.status()
      return Replicas[late?.id ?? 0]?.Active === true
    })
    for (const text of texts(20)) await group.propose(text)
    expect(late?.machine.texts).toEqual([])
    release()
    expect(await group.agree()).toEqual([...big, ...texts(20)])
  })

  it('that is frozen slows no other node, takes a bounded amount of memory, and causes no election when it continues', async () => {
    group = await RaftGroup.start(3)
    const leader = await group.leader()
    const [frozen, other] = others(leader)
    const proxies: TcpProxy[] = []
    group.advertise = async (own) => {
      const proxied = async ({host, port}: Address) => {
        const proxy = await startTcpProxy(`${host}:${port}`)
        proxies.push(proxy)
        return {host, port: Number(proxy.endpoint.split(':')[1])}
      }
      return {heartbeat: await proxied(own.heartbeat), replicate: await proxied(own.replicate)}
    }
    try {
      await frozen?.kill()
      await frozen?.start(group.initial)
      await group.propose('before')
      await group.agree()
      const {term} = leader.replica.leadership
      for (const proxy of proxies) proxy.holdAll()
      const big = texts(200).map((text) => text + '·'.repeat(100_000))
      for (const text of big) {
        await leader.replica.propose(Buffer.from(text))
        const {Inflight = 0} = leader.replica.status().Replicas[frozen?.id ?? 0] ?? {}
        expect(Inflight).toBeLessThanOrEqual(64)
      }
      expect(await group.agree([leader, ...(other === undefined ? [] : [other])])).toEqual(['before', ...big])
      await until('the frozen member has no leader', async () => frozen?.replica.leadership.leader === null)
      expect(frozen?.machine.texts).toEqual(['before'])
      for (const proxy of proxies) proxy.resume()
      expect(await group.agree()).toEqual(['before', ...big])
      expect(leader.replica.leadership).toEqual({term, leader: leader.id})
    } finally {
      for (const proxy of proxies) await proxy.stop()
    }
  })

  it('joins as a learner and is promoted, and another member is removed', async () => {
    group = await RaftGroup.start(4, 3)
    for (const text of texts(10)) await group.propose(text)
    const change = async (action: 'add-learner' | 'add-voter' | 'remove', id: number) => {
      await (await group.leader()).replica.changeMembership({kind: 'one', change: {action, node: nodeId(id)}})
    }
    await change('add-learner', 4)
    await until('the learner has all entries', async () => group.node(4).machine.texts.length === 10)
    expect(group.node(4).replica.membership.learners).toEqual([4])
    await change('add-voter', 4)
    await until('the new member votes', async () =>
      group.nodes.every(({replica}) => replica.membership.voters.includes(nodeId(4))),
    )
    await change('remove', 1)
    await until('one member is removed', async () =>
      [2, 3, 4].every((id) => group.node(id).replica.membership.voters.join() === '2,3,4'),
    )
    await group.node(1).kill()
    await group.propose('without it')
    expect(await group.agree()).toEqual([...texts(10), 'without it'])
    // The agreed membership is in the log.
    await group.node(4).kill()
    await group.node(4).start({...group.initial, voters: [], learners: []})
    await group.propose('again')
    expect(await group.agree()).toEqual([...texts(10), 'without it', 'again'])
    expect(group.node(4).replica.membership.voters).toEqual([2, 3, 4])
  })
})

describe('a group with one member', () => {
  it('elects its leader at once, also after each kill', async () => {
    group = await RaftGroup.start(1)
    const acknowledged: string[] = []
    for (let round = 0; round < 3; round++) {
      const leader = await group.leader()
      await Promise.all(texts(50, `r${round}-`).map((text) => leader.replica.propose(Buffer.from(text))))
      acknowledged.push(...texts(50, `r${round}-`))
      await leader.kill()
      await leader.start(group.initial)
      await group.leader()
      await leader.replica.readBarrier()
      expect(leader.machine.texts).toEqual(acknowledged)
    }
    expect(group.node(1).replica.status()).toMatchObject({State: 'StateLeader', Leader: 1, Stopped: false})
  })
})
