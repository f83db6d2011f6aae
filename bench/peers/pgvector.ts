import {Pool} from 'pg'
import {topK} from '../engine/recall.js'
import {clients, collection, type Document, graph, numbersOf, type Peer, type Search} from './peer.js'

/** With 16-bit floats, which its manual recommends for speed. */
export async function pgvector(url: string): Promise<Peer> {
  // Each connection searches with the effort that the pool was made for.
  let pool = new Pool({connectionString: url, max: clients})
  await pool.query('CREATE EXTENSION IF NOT EXISTS vector')
  const {rows} = await pool.query<{vector: string; server_version: string}>(
    `SELECT extversion AS vector, current_setting('server_version') AS server_version FROM pg_extension WHERE extname = 'vector'`,
  )
  return {
    name: `pgvector ${rows[0]?.vector} (PostgreSQL ${rows[0]?.server_version})`,
    ports: [Number(new URL(url).port || 5_432)],
    async create(dimension: number) {
      await pool.query(`DROP TABLE IF EXISTS ${collection}`)
      await pool.query(
        `CREATE TABLE ${collection} (id int PRIMARY KEY, g int NOT NULL, v halfvec(${dimension}) NOT NULL)`,
      )
    },
    add(documents: readonly Document[]) {
      const columns = [documents.map(({id}) => id), documents.map(({g}) => g), documents.map(({v}) => textOf(v))]
      return () =>
        pool.query(`INSERT INTO ${collection} SELECT * FROM unnest($1::int[], $2::int[], $3::halfvec[])`, columns)
    },
    // Its manual recommends to create indexes after loading, with as much memory as they need.
    async index() {
      const client = await pool.connect()
      try {
        await client.query("SET maintenance_work_mem = '2GB'")
        await client.query(`CREATE INDEX ON ${collection} (g)`)
        await client.query(
          `CREATE INDEX ON ${collection} USING hnsw (v halfvec_ip_ops) WITH (m = ${graph.links}, ef_construction = ${graph.efConstruction})`,
        )
        await client.query(`VACUUM ANALYZE ${collection}`)
      } finally {
        client.release(true)
      }
    },
    async useEffort(effort: number) {
      await pool.end()
      // Compiling the plan would take longer than such a search.
      const options = `-c hnsw.ef_search=${effort} -c hnsw.iterative_scan=relaxed_order -c jit=off`
      pool = new Pool({connectionString: url, max: clients, options})
    },
    search({vector, below}: Search) {
      const condition = below === null ? '' : `WHERE g < ${below}`
      const query = {
        name: `nearest-${below}`,
        text: `SELECT id FROM ${collection} ${condition} ORDER BY v <#> $1::halfvec LIMIT ${topK}`,
        values: [textOf(vector)],
      }
      return async () => (await pool.query<{id: number}>(query)).rows.map(({id}) => id)
    },
    async close() {
      await pool.query(`DROP TABLE IF EXISTS ${collection}`)
      await pool.end()
    },
  }
}

function textOf(vector: Float32Array): string {
  return `[${numbersOf(vector).join(',')}]`
}
