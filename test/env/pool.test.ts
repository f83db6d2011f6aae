import {describe, expect, it} from 'vitest'
import {Pool} from '../../src/env/tasks/pool.js'

describe('a pool', () => {
  function gate() {
    let release = () => {}
    const held = new Promise<void>((resolve) => {
      release = resolve
    })
    return {held, release}
  }

  it('runs up to its limit at once, runs the others in order, and refuses tasks beyond its queue', async () => {
    const pool = new Pool('reads', {running: 1, waiting: 2})
    const order: string[] = []
    const {held, release} = gate()
    const first = pool.run(() => held.then(() => order.push('first')))
    const others = ['second', 'third'].map((name) => pool.run(async () => order.push(name)))
    await expect(pool.run(async () => order.push('fourth'))).rejects.toMatchObject({
      errorName: 'SERVICE_UNAVAILABLE',
      outcome: 'rejected',
      retryable: true,
    })
    release()
    await Promise.all([first, ...others])
    expect(order).toEqual(['first', 'second', 'third'])
  })

  it('rejects a task whose deadline passes in the queue, and runs the next one', async () => {
    const pool = new Pool('reads', {running: 1, waiting: 2})
    const {held, release} = gate()
    const first = pool.run(() => held)
    const deadline = new AbortController()
    const late = pool.run(async () => 'late', deadline.signal)
    const patient = pool.run(async () => 'patient')
    deadline.abort()
    await expect(late).rejects.toMatchObject({errorName: 'TIMEOUT', outcome: 'rejected'})
    release()
    await first
    expect(await patient).toBe('patient')
  })

  it('can run the next task after one has failed', async () => {
    const pool = new Pool('reads', {running: 1, waiting: 0})
    await expect(pool.run(() => Promise.reject(new Error('broken')))).rejects.toThrow('broken')
    expect(await pool.run(async () => 'next')).toBe('next')
  })
})
