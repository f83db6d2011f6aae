/**
 * `npm run bench -- engine` measures the storage engine against its goals. Each figure has a bound that it must keep, and
 * an aim. `settings.ts` has the flags.
 *
 *     BENCH_DATA       the folder of the data sets, which `embeddings.py` makes; default: ~/.cache/vearchctl-bench
 *     BENCH_BASELINE   a compiled clone of commit 278744e, whose engine is zvec
 *     BENCH_PYTHON     a Python with the packages that `python-contender.py` names; default: python3
 *
 * `search` and `filters` compare engines without a server. The other sections start servers, and need Linux.
 */
import type {Row} from '../table.js'
import {conversionSection} from './conversion.js'
import {growthSection} from './growth.js'
import {loadSection, stepSection} from './loads.js'
import {typeSection} from './memory.js'
import {questionSection} from './questions.js'
import {filterSection, searchSection} from './searches.js'
import {type EngineFlags, settingsOf} from './settings.js'
import {waitingSection} from './waiting.js'

const sections = {
  search: searchSection,
  filters: filterSection,
  load: loadSection,
  steps: stepSection,
  waiting: waitingSection,
  growth: growthSection,
  types: typeSection,
  questions: questionSection,
  conversion: conversionSection,
}

export function engineSections(flags: EngineFlags): Record<string, () => Promise<Row[]>> {
  return Object.fromEntries(
    Object.entries(sections).map(([name, run]) => [`engine:${name}`, () => run(settingsOf(flags))]),
  )
}
