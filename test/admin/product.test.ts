import {expect, test} from 'vitest'
import {usualStart} from '../../src/admin/diagnosis/remedies/start-commands.js'
import {advisable} from '../../src/admin/session/product/capabilities.js'
import {productOf} from '../../src/admin/session/product/product.js'
import {asWritten, metadataOf} from '../../src/admin/session/records/metadata-reader.js'
import {Keys} from '../../src/meta/keys.js'
import {memberId} from '../../src/meta/member-id.js'

const server = (build_version: string, commit_id = '') => ({
  ...{name: 1, ip: '10.0.0.1', rpc_port: 8081},
  version: {build_version, build_time: '', commit_id},
})
const [ours, vearch] = [server('0.1.0'), server('latest', 'bae78b1')]
const failed = {nodeID: 1, time_stamp: 1, server: vearch}
const ourMaster = {[`member/${memberId('m1')}`]: {name: 'm1'}}
const vearchMaster = {'member/2194021543624803518': {name: 'm1'}}

test.each<[string, object, string | undefined]>([
  ['no records', {}, undefined],
  ['a server of the first release', {'server/1': ours}, 'vearchctl'],
  ['a server of Vearch', {'server/1': vearch}, 'Vearch'],
  ['servers of both', {'server/1': ours, 'server/2': {...vearch, name: 2}}, 'Vearch'],
  ['only a failed server of Vearch', {'fail/server/1': failed}, 'Vearch'],
  [
    'a server beside what Vearch has left',
    {...vearchMaster, 'fail/server/1': failed, 'server/2': {...ours, name: 2}},
    'vearchctl',
  ],
  ['a master that has taken over', {...vearchMaster, ...ourMaster}, 'vearchctl'],
  ['a master of Vearch that has come back', {...ourMaster, ...vearchMaster}, 'Vearch'],
])('the product of a cluster with %s', (_, records, name) => {
  const kvs = Object.entries(records).map(([key, value], at) => ({
    ...asWritten(`/c/${key}`, Buffer.from(JSON.stringify(value))),
    modRevision: at + 1,
  }))
  expect(productOf(metadataOf({keys: new Keys('c'), place: 'test', revision: 9}, kvs))?.name).toBe(name)
})

test.each([
  ['vearchctl partitions restore 6 --force=down', 'vearchctl why partition 6'],
  ['vearchctl partitions verify 6 --deep', 'vearchctl why partition 6'],
  ['ulimit -n 65536; vearchctl node restart 3', 'vearchctl why node 3'],
  ['vearchctl partitions rebalance --by leaders', 'vearchctl node list'],
  ['vearchctl repair VC104 4', 'vearchctl repair VC104 4'],
])('in place of %s, Vearch gets the advice %s', (line, advice) => {
  expect(advisable({name: 'Vearch', version: null}, line)).toBe(advice)
  expect(advisable({name: 'vearchctl', version: null}, line)).toBe(line)
})

test.each([
  [true, "vearch -conf 'a b.toml' -master m2 master"],
  [false, "vearchctl node start master --conf 'a b.toml' --master m2"],
])('a master is started by its own program; Vearch: %s', (isVearch, command) => {
  expect(usualStart('master', {isVearch, conf: 'a b.toml', master: 'm2'})).toBe(command)
})
