/** The fields of a space with their indexes, and what it takes. */
import type {FieldSpec} from '../../src/entity/field.js'
import type {PartitionInfo, SpaceInfo} from '../../src/entity/report.js'
import {quoted} from '../code.js'
import {Command, Figure, Table} from '../parts.js'
import {bytes, number, t, total} from '../words.js'
import {type FieldIndex, hasFaults, indexesOf, titleOf, vectorFieldsOf} from './fields.js'

const partitionsMax = 100

export function SchemaView({space}: {readonly space: SpaceInfo}) {
  const partitions = space.partitions ?? []
  const indexes = indexesOf(space)
  const vectors = vectorFieldsOf(space)
  const sum = (figure: (partition: PartitionInfo) => number) => partitions.reduce((all, each) => all + figure(each), 0)
  const fieldRow = (field: FieldSpec) => {
    const own = indexes.filter(({fields}) => fields.includes(field.name))
    const vector = vectors.find(({name}) => name === field.name)
    const analyser = own.find(({type}) => type.toUpperCase() === 'FTS')
    const bytesEach = (field.dimension ?? 0) * (vector?.metric === 'Hamming' ? 1 / 8 : 4)
    return [
      field.name,
      <>
        {field.type}
        <small>{['nullable', 'dynamic'].filter((key) => field[key] === true).join(', ')}</small>
        <small>{vector?.model && t('model {name}', {name: vector.model})}</small>
      </>,
      own.length > 0 && own.map((index) => <Index key={index.name} index={index} />),
      vector && (vector.metric === 'InnerProduct' && field.format?.startsWith('normal') ? 'Cosine' : vector.metric),
      analyser && String(analyser.params?.analyzer ?? 'basic'),
      field.type === 'vector' && (
        <>
          {t('{count} dimension(s)', {count: number(field.dimension ?? 0)})}
          <small>{t('{bytes} a vector', {bytes: bytes(bytesEach)})}</small>
        </>
      ),
    ]
  }
  const isPartial = hasFaults(space)
  const hasVectors = vectors.length > 0
  const hasSizes = space.partitions !== null
  return (
    <>
      <dl class="figures card">
        <Figure word="Documents" value={total(number(space.doc_num), isPartial)} />
        {hasVectors && hasSizes && (
          <Figure word="In the vector index" value={total(number(sum(({index_num}) => index_num)), isPartial)} />
        )}
        {hasSizes && <Figure word="On disk, one replica" value={total(bytes(sum(({size = 0}) => size)), isPartial)} />}
        <Figure word="Partitions" value={number(space.partition_num)} />
        <Figure word="Replicas" value={number(space.replica_num)} />
      </dl>
      <section class="card">
        <h2>{t('Fields')}</h2>
        <Table
          label={t('Fields')}
          columns={[t('Field'), t('Type'), t('Index'), t('Metric'), t('Analyser'), t('Size')]}
          rows={(space.schema?.fields ?? []).map(fieldRow)}
        />
      </section>
      {hasSizes && (
        <section class="card">
          <h2>{t('Partitions')}</h2>
          <Table
            label={t('Partitions')}
            columns={[t('Partition'), t('Documents'), ...(hasVectors ? [t('In the vector index')] : []), t('Size')]}
            rows={partitions
              .slice(0, partitionsMax)
              .map(({pid, doc_num, index_num, size = 0, error}) => [
                String(pid),
                error ? <span class="failure">{error}</span> : number(doc_num),
                ...(hasVectors ? [number(index_num)] : []),
                bytes(size),
              ])}
          />
          {partitions.length > partitionsMax && (
            <p class="fine">{t('and {count} more', {count: number(partitions.length - partitionsMax)})}</p>
          )}
          <Command text={`vearchctl space show ${quoted(titleOf(space))}`} />
        </section>
      )}
    </>
  )
}

function Index({index: {type, params = {}}}: {readonly index: FieldIndex}) {
  const shown = Object.entries(params ?? {}).filter(([name]) => name !== 'metric_type' && name !== 'analyzer')
  return (
    <>
      <span class="origin">{type}</span>{' '}
      {shown.length > 0 && <small>{shown.map(([name, value]) => `${name} ${JSON.stringify(value)}`).join(', ')}</small>}
    </>
  )
}
