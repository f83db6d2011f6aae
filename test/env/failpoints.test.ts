import {describe, expect, it} from 'vitest'
import {noFailpoints} from '../../src/env/failpoints.js'
import {silentLog} from '../../src/env/log.js'
import {failpointsFrom} from '../../src/env/process/armed-failpoints.js'
import {systemEnv} from '../../src/env/system-env.js'

/** Parses the text into failpoints and records what they do. */
function armed(text: string | undefined) {
  const env = systemEnv(silentLog)
  const seen: string[] = []
  const clock = {...env.clock, sleep: async (ms: number) => void seen.push(`waits ${ms} ms`)}
  const failpoints = failpointsFrom({VEARCHCTL_FAILPOINTS: text}, {...env, clock}, () => seen.push('killed'))
  return {failpoints, seen}
}

describe('failpoints of a process', () => {
  it.each([undefined, ''])('are disabled if the variable is %j', (text) => {
    expect(armed(text).failpoints).toBe(noFailpoints)
  })

  it.each([
    {text: 'wal.append.written', why: 'no action'},
    {text: 'wal.append.writen=crash', why: 'unknown site wal.append.writen'},
    {text: 'wal.append.written=burn', why: 'not an action'},
    {text: 'wal.append.written=crash:0', why: 'the number of the hit must be at least 1'},
    {text: 'wal.append.written=delay', why: 'the delay has no duration'},
    {text: 'checkpoint.after=error;wal.append.written=crash', why: 'the separator is not a comma'},
    {text: 'toString=crash', why: 'unknown site toString'},
  ])('stop the start if the variable is $text: $why', ({text}) => {
    expect(() => armed(text)).toThrow(
      expect.objectContaining({errorName: 'CONFIG_ERROR', hint: expect.stringContaining('wal.append.written')}),
    )
  })

  it('fail at the given hit and at no other', async () => {
    const {failpoints, seen} = armed('wal.append.written=error:2, checkpoint.after=error')
    await failpoints.hit('wal.append.before')
    await failpoints.hit('wal.append.written')
    await expect(failpoints.hit('wal.append.written')).rejects.toMatchObject({code: 'EIO'})
    await failpoints.hit('wal.append.written')
    for (const _ of [1, 2]) await expect(failpoints.hit('checkpoint.after')).rejects.toThrow('checkpoint.after')
    expect(seen).toEqual([])
  })

  it('delay every hit', async () => {
    const {failpoints, seen} = armed('snapshot.piece.read=delay:30')
    for (const _ of [1, 2]) await failpoints.hit('snapshot.piece.read')
    expect(seen).toEqual(['waits 30 ms', 'waits 30 ms'])
  })

  it('kill the process at the given hit, and do not let the caller continue', async () => {
    const {failpoints, seen} = armed('wal.append.written=crash:3')
    for (const _ of [1, 2]) await failpoints.hit('wal.append.written')
    expect(seen).toEqual([])
    const third = failpoints.hit('wal.append.written').then(() => 'went on')
    expect(await Promise.race([third, Promise.resolve('stands')])).toBe('stands')
    expect(seen).toEqual(['killed'])
  })
})
