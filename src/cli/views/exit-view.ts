import {exitCode} from '../../errors/codes.js'
import {fieldColumns, viewOf} from '../output/view.js'
import type {Words} from '../words.js'

export interface ExitRow {
  readonly exit: number
  readonly meaning: string
}

export function exitRows({exits}: Words): ExitRow[] {
  return Object.entries(exitCode).map(([name, exit]) => ({exit, meaning: exits[name as keyof typeof exitCode]}))
}

export const exitView = viewOf<ExitRow>('exit', fieldColumns('exit', 'meaning'))
