import type {InferredFlags} from '@oclif/core/interfaces'
import type {RoleSettings} from '../../admin/topics/entities/requests.js'
import {withoutUndefined} from '../../entity/json.js'
import {integer} from '../parameters/flags.js'
import {list} from './global-flags.js'
import {byteSize} from './value-flags.js'

export const roleFlags = {
  confine: list({description: 'the only databases and spaces of the role, as DB or DB/SPACE; * for all'}),
  reads: integer({description: 'read requests per second for all accounts of the role; 0 for no limit', min: 0}),
  writes: integer({description: 'write requests per second for all accounts of the role; 0 for no limit', min: 0}),
  storage: byteSize({
    description: 'size on disk of the spaces that the role is confined to; 0 for no limit',
    parse: async (text, ...rest) => (text === '0' ? 0 : byteSize().parse(text, ...rest)),
  }),
}

/** Has only what the flags name. */
export function roleSettings({confine, reads, writes, storage}: InferredFlags<typeof roleFlags>): RoleSettings {
  const limits = withoutUndefined({reads_per_second: reads, writes_per_second: writes, storage_bytes: storage})
  return {...(confine && {confined_to: confine}), ...(Object.keys(limits).length > 0 && {limits})}
}
