import {withoutScheme} from '../../../entity/server.js'
import {authorityOf} from '../../../node/etcd-spec.js'
import type {MasterMember, Metadata} from '../../session/records/metadata.js'

/** Finds the record of the master that has this URL or `host:port`, for its API or for its member of etcd. */
export function registeredMaster(
  address: string,
  port: 'api_port' | 'etcd_client_port',
  {members}: Pick<Metadata, 'members'>,
): MasterMember | null {
  const wanted = withoutScheme(address)
  const found = [...members.values()].find(({value}) => {
    const {address: host = '', [port]: number = 0} = value
    return authorityOf(host, number) === wanted
  })
  return found?.value ?? null
}

/** The name that a master has in its record, with its address; only the address if it has no record. */
export function masterNamed(url: string, metadata: Pick<Metadata, 'members'>) {
  const known = registeredMaster(url, 'api_port', metadata)
  const address = withoutScheme(url)
  return known === null ? {master: address, address: null} : {master: known.name, address}
}
