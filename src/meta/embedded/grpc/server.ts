/**
 * The gRPC interface: etcd's services KV, Watch and Lease, and the methods of Cluster and Maintenance that clients call
 * first.
 *
 * Accounts, members and snapshots need an etcd. Requests for them are refused with an error that says so.
 */
import {
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type sendUnaryData,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js'
import {CodedError} from '../../../errors/coded-error.js'
import {EtcdFault} from '../faults.js'
import {type MvccStore, servedEtcdVersion} from '../mvcc-store.js'
import type {Reply} from '../requests.js'
import {Access, type Login} from './access.js'
import {type ServiceName, serviceDefinition, unservedMethods} from './messages.js'
import {WatchStream} from './watch-stream.js'
import {
  deleteRequestOf,
  headerOf,
  putRequestOf,
  rangeRequestOf,
  replyMessage,
  txnRequestOf,
  type WireHeader,
} from './wire.js'

export interface Listen {
  readonly host: string
  /** 0 chooses a free port. */
  readonly port: number
  /** If null or absent, whoever reaches the port may read and change everything. */
  readonly login?: Login | null
}

/** The most bytes that a message may have beyond the content that its request carries. */
const messageOverheadBytes = 512 * 1_024
const stopGraceMs = 1_000

type Stream = ServerDuplexStream<object, object>

export class GrpcServer {
  readonly #server: Server
  readonly #access: Access
  readonly #streams = new Set<Stream>()
  #port: number | null = null

  constructor(
    readonly mvcc: MvccStore,
    readonly listen: Listen,
  ) {
    this.#server = new Server({
      'grpc.max_receive_message_length': mvcc.options.requestBytesMax + messageOverheadBytes,
      'grpc.max_send_message_length': -1,
    })
    this.#access = new Access(listen.login ?? null, mvcc.env, () => mvcc.identity.asksForLogin)
    this.#serve('KV', this.#kv())
    this.#serve('Watch', this.#watch())
    this.#serve('Lease', this.#lease())
    this.#serve('Cluster', this.#cluster())
    this.#serve('Maintenance', this.#maintenance())
    this.#serve('Auth', this.#auth())
  }

  /** Throws PORT_TAKEN, or CONFIG_ERROR if the address does not belong to this host. */
  async start(): Promise<void> {
    const {host, port} = this.listen
    this.#port = await new Promise<number>((resolve, reject) => {
      this.#server.bindAsync(`${host}:${port}`, ServerCredentials.createInsecure(), (failure, bound) => {
        if (failure === null) resolve(bound)
        else reject(cannotListen(`${host}:${port}`, failure))
      })
    })
  }

  async stop(): Promise<void> {
    for (const stream of this.#streams) stream.emit('error', new EtcdFault('stopped'))
    await new Promise<void>((resolve) => {
      const grace = this.mvcc.env.clock.after(stopGraceMs, resolve)
      this.#server.tryShutdown(() => {
        grace.cancel()
        resolve()
      })
    })
    this.#server.forceShutdown()
  }

  get port(): number | null {
    return this.#port
  }

  get address(): string {
    return `${this.listen.host}:${this.#port ?? this.listen.port}`
  }

  /** Adds the refusals of the methods that need an etcd. Only Auth can be called without a login. */
  #serve(name: ServiceName, service: UntypedServiceImplementation): void {
    const whole = {...refused(name), ...service}
    this.#server.addService(serviceDefinition(name), name === 'Auth' ? whole : this.#access.guard(whole))
  }

  #header(revision: number = this.mvcc.revision): WireHeader {
    return headerOf(this.mvcc.identity, revision)
  }

  #kv(): UntypedServiceImplementation {
    const {mvcc} = this
    const answer = (reply: Reply) => replyMessage(reply, this.#header(reply.revision))
    return {
      Range: unary((message) => answer(mvcc.range(rangeRequestOf(message)))),
      Put: unary((message) => mvcc.put(putRequestOf(message)).then(answer)),
      DeleteRange: unary((message) => mvcc.delete(deleteRequestOf(message)).then(answer)),
      Txn: unary((message) => mvcc.txn(txnRequestOf(message)).then(answer)),
      Compact: unary<{revision: string; physical: boolean}>(async ({revision, physical}) => {
        const reply = await mvcc.compact(Number(revision), {physical})
        return {header: this.#header(reply.revision)}
      }),
    }
  }

  #watch(): UntypedServiceImplementation {
    return {
      Watch: (call: Stream) => {
        this.#track(call)
        new WatchStream(this.mvcc, call).start()
      },
    }
  }

  #lease(): UntypedServiceImplementation {
    const {mvcc} = this
    return {
      LeaseGrant: unary<{id: string; ttl: string}>(async ({id, ttl}) => {
        const lease = await mvcc.grantLease(BigInt(id), Number(ttl))
        return {header: this.#header(), id: String(lease.id), ttl: lease.ttlSeconds}
      }),
      LeaseRevoke: unary<{id: string}>(async ({id}) => {
        await mvcc.revokeLease(BigInt(id))
        return {header: this.#header()}
      }),
      LeaseKeepAlive: (call: Stream) => {
        this.#track(call)
        call.on('data', ({id}: {id: string}) => {
          call.write({header: this.#header(), id, ttl: mvcc.renewLease(BigInt(id))})
        })
        call.on('end', () => call.end())
      },
      LeaseTimeToLive: unary<{id: string; keys: boolean}>(({id, keys}) => {
        const time = mvcc.leaseTimeToLive(BigInt(id))
        const header = this.#header()
        if (time === null) return {header, id, ttl: -1}
        const attached = keys ? mvcc.keysOfLease(BigInt(id)) : []
        return {header, id, ttl: time.left, grantedTtl: time.granted, keys: attached}
      }),
      LeaseLeases: unary(() => ({header: this.#header(), leases: mvcc.leaseIds().map((id) => ({id: String(id)}))})),
    }
  }

  #cluster(): UntypedServiceImplementation {
    const member = () => ({
      id: String(this.mvcc.identity.memberId),
      name: 'embedded',
      clientUrls: [`http://${this.address}`],
    })
    return {MemberList: unary(() => ({header: this.#header(), members: [member()]}))}
  }

  #maintenance(): UntypedServiceImplementation {
    const status = () => {
      const {identity, revision, bytesOnDisk} = this.mvcc
      return {
        header: this.#header(),
        version: servedEtcdVersion,
        dbSize: bytesOnDisk,
        dbSizeInUse: bytesOnDisk,
        leader: String(identity.memberId),
        raftIndex: revision,
        raftAppliedIndex: revision,
        raftTerm: identity.term,
      }
    }
    return {Status: unary(status), Alarm: unary(() => ({header: this.#header()}))}
  }

  #auth(): UntypedServiceImplementation {
    return {
      Authenticate: unary<{name: string; password: string}>(async ({name, password}, call) => ({
        token: await this.#access.authenticate(name, password, call.getPeer().replace(/:\d+$/, '')),
        header: this.#header(),
      })),
    }
  }

  /** Keeps the stream until it ends, so that `stop` can end it. */
  #track(call: Stream): void {
    this.#streams.add(call)
    call.on('close', () => this.#streams.delete(call))
    call.on('error', () => this.#streams.delete(call))
  }
}

function cannotListen(address: string, failure: Error): CodedError {
  const isTaken = failure.message.includes('EADDRINUSE')
  return new CodedError(isTaken ? 'PORT_TAKEN' : 'CONFIG_ERROR', `etcd_client_port ${address}: ${failure.message}`, {
    cause: failure,
  })
}

function unary<Request extends object>(
  handle: (request: Request, call: ServerUnaryCall<Request, object>) => object | Promise<object>,
) {
  return async (call: ServerUnaryCall<Request, object>, callback: sendUnaryData<object>) => {
    try {
      callback(null, await handle(call.request, call))
    } catch (thrown) {
      callback(thrown instanceof Error ? thrown : new Error(String(thrown)))
    }
  }
}

function refused(service: string): UntypedServiceImplementation {
  const refuse = unary(() => {
    throw new EtcdFault('needsEtcd')
  })
  return Object.fromEntries((unservedMethods[service] ?? []).map((method) => [method, refuse]))
}
