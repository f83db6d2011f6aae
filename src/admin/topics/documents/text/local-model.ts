/** A model that runs in this process. `@huggingface/transformers` is several times the size of this program, so it is no dependency. */
import {createRequire} from 'node:module'
import {resolve} from 'node:path'
import {sentence} from '../../../../entity/sentence.js'
import {notFound} from '../../../../errors/coded-error.js'
import type {EmbeddingModel, ModelOptions, ModelResult} from './model.js'

const packageName = '@huggingface/transformers'
/** A load that takes longer is mostly a download. */
const quietMs = 3_000
/** Threads that spin while they wait double the processor time on a busy machine. */
const loadOptions = {dtype: 'fp32', session_options: {extra: {session: {intra_op: {allow_spinning: '0'}}}}}

interface Extractor {
  (text: string, options: {pooling: string}): Promise<{data: Float32Array}>
  readonly tokenizer: {readonly model_max_length: number; encode(text: string): unknown[]}
}

interface Transformers {
  readonly env: {remoteHost: string}
  pipeline(task: 'feature-extraction', model: string, options: typeof loadOptions): Promise<Extractor>
}

/** Errors: NOT_FOUND without the package or the model. */
export function localModel(model: string, options: ModelOptions): EmbeddingModel {
  let loading: Promise<Extractor> | undefined
  // A model in ONNX form does not say how its tokens become one vector. The BGE family is trained on the first one.
  const pooling = /\bbge-/i.test(model) ? 'cls' : 'mean'
  return async (texts) => {
    loading ??= loaded(model, options)
    const extract = await loading
    const results: ModelResult[] = []
    // One text at a time needs no padding, and gives the same vector in any company.
    for (const text of texts) {
      options.signal.throwIfAborted()
      const {data} = await extract(text, {pooling})
      const {tokenizer} = extract
      results.push({numbers: Array.from(data), isCut: tokenizer.encode(text).length > tokenizer.model_max_length})
    }
    return results
  }
}

async function loaded(model: string, {env, environment, onNote}: ModelOptions): Promise<Extractor> {
  const load = transformers()
  const timer = env.clock.after(quietMs, () => onNote(sentence`loading ${model}, which is downloaded the first time`))
  try {
    const library = load()
    if (environment.HF_ENDPOINT) library.env.remoteHost = environment.HF_ENDPOINT
    return await library.pipeline('feature-extraction', model, loadOptions)
  } catch (cause) {
    throw notFound(
      sentence`cannot load the model ${model}: ${(cause as Error).message}`,
      sentence`a local model is a folder, or a name on huggingface.co, with onnx/model.onnx; for the model of an endpoint, add --embed-url`,
      cause,
    )
  } finally {
    timer.cancel()
  }
}

/** Looks beside this program, and then in the working directory. */
function transformers(): () => Transformers {
  for (const from of [import.meta.url, resolve('package.json')]) {
    const require = createRequire(from)
    try {
      require.resolve(packageName)
      return () => require(packageName)
    } catch {
      // It is not installed there.
    }
  }
  throw notFound(
    sentence`a local model needs the package ${packageName}`,
    sentence`add it: npm install --no-save --ignore-scripts ${packageName}`,
  )
}
