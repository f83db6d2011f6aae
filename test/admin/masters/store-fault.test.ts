import {expect, test} from 'vitest'
import {storeFault} from '../../../src/admin/diagnosis/store-fault.js'
import {messageText} from '../../../src/admin/messages/message.js'
import {loadConfig} from '../../../src/config/load.js'
import type {PortState} from '../../../src/env/net/port-state.js'

const managed = {name: 'm1', command: 'node start master --conf /etc/c.toml', pid: 12}

test('names the key and the line of the port that may be wrong', () => {
  const config = loadConfig(
    '[global]\nname = "c"\ndata = ["/d"]\nlog = "/l"\nsignkey = "s"\n[[masters]]\nname = "m1"\naddress = "10.0.0.1"\netcd_client_port = 2371\n',
    'c.toml',
  )
  const {advice} = storeFault({'10.0.0.1:2371': 'closed'}, () => managed, config)
  expect(messageText(advice)).toContain('or masters[0].etcd_client_port (c.toml, line 9) is wrong; start it: ')
})

test.each<[ports: Record<string, PortState>, host: typeof managed | null, text: RegExp, next: string]>([
  [{'10.0.0.1:2379': 'open'}, null, /^etcd at 10.0.0.1:2379 accepts connections but /, 'systemctl restart etcd'],
  [{'10.0.0.1:2379': 'closed'}, null, /^nothing listens at 10.0.0.1:2379: etcd is not /, 'systemctl start etcd'],
  [{'10.0.0.1:2379': 'silent'}, null, /^no connection to etcd at 10.0.0.1:2379: /, 'ping -c 3 10.0.0.1'],
  [
    {'10.0.0.1:2370': 'open'},
    managed,
    /master m1 runs/,
    `ps -o args= -p 12 | grep -q 'node start' && kill -9 12; vearchctl ${managed.command}`,
  ],
  [{'10.0.0.1:2370': 'closed'}, managed, /master m1 runs/, `vearchctl ${managed.command}`],
  [{'10.0.0.2:2379': 'open', '10.0.0.1:2379': 'closed'}, null, /^nothing listens at 10.0.0.1/, 'systemctl start etcd'],
])('%j', (ports, host, text, next) => {
  const fault = storeFault(ports, () => host)
  expect(messageText(fault.message)).toMatch(text)
  expect(fault.next.replace(/ {2}# on 10.0.0.1$/, '')).toBe(next)
  expect(messageText(fault.advice)).toContain(fault.next)
})
