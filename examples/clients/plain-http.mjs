/**
 * A first search over HTTP, for a cluster without authentication on port 9001. With authentication, add
 * `headers: {authorization: 'Basic ' + btoa('root:SIGNKEY')}` to the request. `response.json()` rounds integers beyond
 * 2^53; a parser such as `lossless-json` keeps them.
 */
const url = 'http://localhost:9001'
const [dbExists, spaceExists] = [201, 220]

async function ask(path, body) {
  const response = await fetch(`${url}${path}`, {method: 'POST', body: JSON.stringify(body)})
  const {code, msg, data} = await response.json()
  if (![0, dbExists, spaceExists].includes(code)) throw new Error(`${path}: ${code} ${msg}`)
  // Single documents and partitions can fail in an answer with the code 0.
  const failed = data?.failed_partitions ?? data?.document_ids?.filter((one) => one.code) ?? []
  if (failed.length > 0) throw new Error(`${path}: ${JSON.stringify(failed)}`)
  return data
}

const index = {name: 'picture', type: 'HNSW', params: {metric_type: 'L2'}}
const names = {db_name: 'node', space_name: 'items'}
await ask('/dbs/node')
await ask('/dbs/node/spaces', {
  name: 'items',
  replica_num: 1,
  fields: [
    {name: 'title', type: 'string'},
    {name: 'picture', type: 'vector', dimension: 2, index},
  ],
})
await ask('/document/upsert', {...names, documents: [{_id: 'lamp', title: 'a lamp', picture: [0, 1]}]})
const vectors = [{field: 'picture', feature: [0, 2]}]
// biome-ignore lint/suspicious/noConsole: the output of the example
console.log((await ask('/document/search', {...names, vectors})).documents)
