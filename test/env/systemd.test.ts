import {expect, test} from 'vitest'
import {unitIn} from '../../src/env/process/systemd.js'

const own = {pid: 7, ppid: 1, env: {INVOCATION_ID: 'a', SYSTEMD_EXEC_PID: '7'}}

test.each<[name: string, groups: string, self: Parameters<typeof unitIn>[1], unit: string | null]>([
  ['a unit', '0::/system.slice/system-vearch.slice/vearch@ps.service\n', own, 'vearch@ps.service'],
  [
    'control groups of version 1',
    '4:memory:/\n1:name=systemd:/system.slice/vearch@ps.service\n',
    own,
    'vearch@ps.service',
  ],
  [
    'a unit of a user',
    '0::/user.slice/user-1000.slice/user@1000.service/app.slice/vearch.service',
    own,
    '--user vearch.service',
  ],
  ['a name that systemd escaped', '0::/system.slice/my\\x2dps.service', own, "'my\\x2dps.service'"],
  ['one of several processes', '0::/system.slice/vearch.service', {...own, pid: 9, ppid: 7}, 'vearch.service'],
  ['an old systemd', '0::/system.slice/vearch.service', {...own, env: {INVOCATION_ID: 'a'}}, 'vearch.service'],
  ['a terminal that is a service', '0::/system.slice/terminal.service', {...own, pid: 9, ppid: 8}, null],
  ['no systemd', '0::/system.slice/docker.service', {...own, env: {}}, null],
  ['a session', '0::/user.slice/user-0.slice/session-1.scope', own, null],
])('%s', (_, groups, self, unit) => {
  expect(unitIn(groups, self)).toBe(unit)
})
