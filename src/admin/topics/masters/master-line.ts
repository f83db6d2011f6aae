import type {MetaReading} from '../../../meta/reading.js'

/** A task that one master performs for the whole cluster. */
export interface MasterLine {
  readonly duty: string
  readonly master: string
  readonly modRevision: number
}

/** Masters are equal. A task that only one of them may perform at a time is a record under that master's lease. */
export async function mastersOnDuty(meta: MetaReading): Promise<MasterLine[]> {
  const lines: MasterLine[] = []
  for await (const {key, value, modRevision} of meta.scan(meta.keys.dutyPrefix)) {
    const parsed = meta.keys.parse(key)
    if (parsed.kind === 'duty') lines.push({duty: parsed.name, master: new TextDecoder().decode(value), modRevision})
  }
  return lines
}
