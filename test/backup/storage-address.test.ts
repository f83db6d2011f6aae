import {expect, test} from 'vitest'
import {isAllowed, isPlainPath, parseEndpoint} from '../../src/backup/storage-address.js'
import type {BackupStorage} from '../../src/entity/backup.js'

function storageAt(address: string): BackupStorage {
  if (address.startsWith('/')) return {kind: 'directory', path: address}
  const [scheme, , endpoint = '', bucket = '', ...prefix] = address.split('/')
  const where = {endpoint, isSecure: scheme === 'https:', bucket, prefix: prefix.join('/')}
  return {kind: 's3', ...where, region: '', accessKey: 'a', secretKey: 's'}
}

test.each([
  ['https://s3.test', 'https://S3.test:443/any/where', true],
  ['https://s3.test', 'http://s3.test/b', false],
  ['https://s3.test', 'https://s3.test.other.test/b', false],
  ['http://s3.test:900', 'http://s3.test:9000/b', false],
  ['s3.test:9000', 'http://s3.test:9000/b', true],
  ['s3.test:9000', 'https://s3.test:9000/b', true],
  ['http://[::1]:9000/', 'http://[::1]:9000/b', true],
  ['https://s3.test/b', 'https://s3.test/b/prod', true],
  ['https://s3.test/b', 'https://s3.test/b2', false],
  ['https://s3.test/b/prod/', 'https://s3.test/b/prod', true],
  ['https://s3.test/b/prod', 'https://s3.test/b', false],
  ['https://s3.test', '/mnt/backups', false],
  ['/mnt/backups/', '/mnt/backups', true],
  ['/mnt/backups', '/mnt/backups/a', true],
  ['/mnt/backups', '/mnt/backups2', false],
  ['/mnt/backups', '/mnt/backups/../other', false],
  ['/', '/mnt', true],
  ['/', 'https://s3.test/b', false],
  ['', 'https://s3.test/b', false],
])('with the entry "%s", %s is allowed: %s', (entry, address, expected) => {
  expect(isAllowed(storageAt(address), [entry])).toBe(expected)
})

test.each(['key:secret@s3.test', 'a.test#.s3.test', 'a.test?.s3.test', 'a.test\\.s3.test', 's3.test/b', 's3.test:x'])(
  '%s is no endpoint',
  (text) => expect(parseEndpoint(text)).toBeNull(),
)

test.each([
  ['..', ''],
  ['a.test/', ''],
  ['key:secret@b', ''],
  ['b', 'prod/../../other'],
])('bucket "%s" with prefix "%s" is no plain path', (bucket, prefix) => {
  expect(isPlainPath({bucket, prefix})).toBe(false)
})
