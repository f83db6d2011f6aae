import type {Answer, NoAnswer} from '../answer.js'
import type {Source} from '../source.js'

/** The form in which debug bundles and captures store an answer. The field names are part of the file format. */
export type StoredAnswer<T> =
  | {readonly told: true; readonly value: T; readonly source: Source}
  | {readonly told: false; readonly silence: NoAnswer; readonly source: Source}

export function storedAnswer<T>(answer: Answer<T>): StoredAnswer<T> {
  const {source} = answer
  return answer.answered ? {told: true, value: answer.value, source} : {told: false, silence: answer.noAnswer, source}
}

export function answerOf<T>(stored: StoredAnswer<T>): Answer<T> {
  const {source} = stored
  return stored.told
    ? {answered: true, value: stored.value, source}
    : {answered: false, noAnswer: stored.silence, source}
}
