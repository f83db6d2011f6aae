import type {Language} from '../flags/global-flags.js'
import type {TopPane} from './top-state.js'

/** The texts of the screen. */
export interface TopWords {
  readonly panes: Readonly<Record<TopPane, string>>
  readonly asking: string
  readonly notHeard: (detail: string) => string
  readonly age: (seconds: number) => string
  readonly paused: string
  readonly writable: string
  readonly readable: string
  readonly servers: string
  readonly andMore: (count: number) => string
  readonly rows: (first: number, last: number, all: number) => string
  readonly keysHint: string
  /** Above the details of a row. */
  readonly opened: (pane: TopPane, name: string) => string
  readonly keys: readonly (readonly [key: string, does: string])[]
}

export const topWords: Readonly<Record<Language, TopWords>> = {
  en: {
    panes: {nodes: 'nodes', partitions: 'partitions', routers: 'routers'},
    asking: 'connecting',
    notHeard: (detail) => `unreachable: ${detail}`,
    age: (seconds) => `${seconds} s old`,
    paused: 'PAUSED',
    writable: 'writable',
    readable: 'readable',
    servers: 'ps',
    andMore: (count) => `and ${count} more`,
    rows: (first, last, all) => `${first}-${last} of ${all}`,
    keysHint: '? keys',
    opened: (pane, name) => `${pane === 'nodes' ? 'node' : 'partition'} ${name}; Esc goes back`,
    keys: [
      ['n p o Tab', 'show nodes, partitions or routers, switch'],
      ['← →', 'sort by another column'],
      ['r', 'reverse the order'],
      ['↑ ↓ k j', 'scroll by one row'],
      ['Enter', 'show the details of the marked row'],
      ['PgUp PgDn', 'scroll by one page'],
      ['Home End', 'go to the first or last row'],
      ['Space', 'pause or continue'],
      ['?', 'show or hide this help'],
      ['q Ctrl-C', 'quit'],
    ],
  },
  zh: {
    panes: {nodes: '节点', partitions: '分区', routers: 'router'},
    asking: '正在连接',
    notHeard: (detail) => `无法连接：${detail}`,
    age: (seconds) => `${seconds} 秒前`,
    paused: '已暂停',
    writable: '可写',
    readable: '可读',
    servers: 'ps',
    andMore: (count) => `另有 ${count} 项`,
    rows: (first, last, all) => `第 ${first}-${last} 行，共 ${all} 行`,
    keysHint: '? 按键',
    opened: (pane, name) => `${pane === 'nodes' ? '节点' : '分区'} ${name}；按 Esc 返回`,
    keys: [
      ['n p o Tab', '显示节点、分区或 router，切换'],
      ['← →', '换一列排序'],
      ['r', '反向排序'],
      ['↑ ↓ k j', '滚动一行'],
      ['Enter', '显示所标行的详情'],
      ['PgUp PgDn', '滚动一页'],
      ['Home End', '转到第一行或最后一行'],
      ['Space', '暂停或继续'],
      ['?', '显示或隐藏此帮助'],
      ['q Ctrl-C', '退出'],
    ],
  },
}
