import type {Text} from '../../../../entity/sentence.js'
import type {Env} from '../../../../env/env.js'

/** `isCut`: the model has read only the beginning of the text. */
export type ModelResult = {readonly numbers: readonly number[]; readonly isCut: boolean} | {readonly refusal: Text}

/** Gives one result for each text, in their order. A refusal concerns its text alone; anything else is thrown. */
export type EmbeddingModel = (texts: readonly string[]) => Promise<ModelResult[]>

export interface ModelOptions {
  readonly env: Pick<Env, 'clock' | 'random'>
  readonly environment: Readonly<Record<string, string | undefined>>
  readonly signal: AbortSignal
  /** Whether a busy endpoint is waited for as long as a limit per minute may last. */
  readonly isPatient: boolean
  /** Called before a wait that people would wonder about. */
  onNote(note: Text): void
}
