/** The texts of the screen. */
import type {Words} from '../words.js'
import type {TopPane} from './top-state.js'

export type TopWords = Readonly<ReturnType<typeof topWords>>

export function topWords({say}: Words) {
  return {
    panes: {nodes: say`nodes`, partitions: say`partitions`, routers: say`routers`, masters: say`masters`},
    asking: say`connecting`,
    notHeard: (detail: string) => say`unreachable: ${detail}`,
    age: (seconds: number) => say`${seconds} s old`,
    paused: say`PAUSED`,
    writable: say`writable`,
    readable: say`readable`,
    servers: 'ps',
    andMore: (count: number) => say`and ${count} more`,
    rows: (first: number, last: number, all: number) => say`${first}-${last} of ${all}`,
    keysHint: say`? keys`,
    /** Above the details of a row. */
    opened: (pane: TopPane, name: string) =>
      pane === 'partitions' ? say`partition ${name}; Esc goes back` : say`node ${name}; Esc goes back`,
    keys: [
      ['n p o m Tab', say`nodes, partitions, routers, masters`],
      ['← →', say`sort by another column`],
      ['r', say`reverse the order`],
      ['↑ ↓ k j', say`scroll by one row`],
      ['Enter', say`show the details of the marked row`],
      ['PgUp PgDn', say`scroll by one page`],
      ['Home End', say`go to the first or last row`],
      ['Space', say`pause or continue`],
      ['?', say`show or hide this help`],
      ['q Ctrl-C', say`quit`],
    ] as const,
  }
}
