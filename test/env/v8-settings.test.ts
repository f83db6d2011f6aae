import {getHeapSpaceStatistics} from 'node:v8'
import {expect, test} from 'vitest'
import {collectGarbage, collectYoungEarly} from '../../src/env/process/v8-settings.js'

function youngShare(): number {
  const young = getHeapSpaceStatistics().find(({space_name: name}) => name === 'new_space')
  if (young === undefined) throw new Error('this V8 has no new_space')
  return young.space_used_size / (young.space_used_size + young.space_available_size)
}

function fillTo(share: number): void {
  while (youngShare() < share) JSON.parse(`[${'0,'.repeat(1_000)}0]`)
}

test('the young generation is collected early only when it is nearly due', () => {
  collectGarbage('all')
  fillTo(0.5)
  collectYoungEarly()
  expect(youngShare()).toBeGreaterThanOrEqual(0.5)
  fillTo(0.7)
  collectYoungEarly()
  expect(youngShare()).toBeLessThan(0.2)
})
