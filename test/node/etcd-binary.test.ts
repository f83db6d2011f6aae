import {expect, test} from 'vitest'
import {systemDisk} from '../../src/env/disk.js'
import {findEtcd} from '../../src/node/etcd-binary.js'

test('a directory in PATH that cannot be entered is skipped', async () => {
  const exists = async (path: string) => path === '/usr/bin/etcd' || Promise.reject(new Error('EACCES'))
  expect(await findEtcd({PATH: '/root/bin:/usr/bin'}, {...systemDisk, exists})).toBe('/usr/bin/etcd')
})
