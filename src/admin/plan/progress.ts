/**
 * Compares a plan with the cluster: which steps are already done, which expectations are not met, and which
 * preconditions do not hold.
 */

import {sameNodes} from '../../entity/partition.js'
import {checkOf, findingsOf} from '../diagnosis/diagnose.js'
import {subjectText} from '../diagnosis/finding.js'
import {type Message, texts} from '../messages/message.js'
import type {Metadata} from '../session/records/metadata.js'
import {asWritten} from '../session/records/metadata-reader.js'
import type {ClusterSnapshot} from '../snapshot/cluster-snapshot.js'
import {Placements} from './placements.js'
import type {Plan, Step, Verify} from './plan.js'
import {decodedText, recordTextAt} from './record-text.js'

const say = texts({
  'verify.replicas': 'partition {partition} has replicas on nodes {has} instead of {replicas}',
  'verify.leader': 'partition {partition} is led by node {has} instead of node {leader}',
  'verify.empty':
    'node {node} still has replicas, of {ids|partition|partitions} {ids}: run vearchctl node drain {node}',
  'verify.cured': '{code} still reports {subject}',
  'verify.record': '{key} does not have the value that the plan wrote',
})

export function isDone(step: Step, snapshot: ClusterSnapshot): boolean {
  if (step.do === 'forgetNode') return !snapshot.metadata.failServers.has(step.node)
  if (step.do === 'writeRecord') return recordTextAt(snapshot.metadata, step.key) === asDecoded(step, snapshot.metadata)
  const placement = new Placements(snapshot).of(step.partition)
  if (placement === undefined) return false
  const {replicas, leader} = placement
  switch (step.do) {
    case 'moveReplica':
      return replicas.includes(step.to) && !replicas.includes(step.from)
    case 'addReplica':
      return replicas.includes(step.node)
    case 'removeReplica':
      return !replicas.includes(step.node)
    case 'transferLeader':
      return leader === step.to
  }
}

export function unmet({verify}: Plan, snapshot: ClusterSnapshot): Message[] {
  const placements = new Placements(snapshot)
  const found = new Map<string, ReadonlySet<string>>()
  const subjectsOf = (code: string) =>
    new Set(findingsOf(checkOf(code), snapshot).map(({subject}) => subjectText(subject)))
  const failureOf = (expected: Verify): Message | null => {
    switch (expected.expect) {
      case 'replicas': {
        const {partition, replicas} = expected
        const has = placements.of(partition)?.replicas ?? []
        return sameNodes(has, replicas) ? null : say('verify.replicas', {partition, replicas, has})
      }
      case 'leader': {
        const {partition, leader} = expected
        const has = placements.of(partition)?.leader ?? null
        return has === leader ? null : say('verify.leader', {partition, leader, has})
      }
      case 'empty': {
        const ids = placements.on(expected.node).map(({id}) => id)
        return ids.length === 0 ? null : say('verify.empty', {node: expected.node, ids})
      }
      case 'cured': {
        const {code, subject} = expected
        return found.getOrInsertComputed(code, subjectsOf).has(subject) ? say('verify.cured', {code, subject}) : null
      }
      case 'record': {
        const {key, value} = expected
        return recordTextAt(snapshot.metadata, key) === value ? null : say('verify.record', {key})
      }
    }
  }
  return verify.flatMap((expected) => failureOf(expected) ?? [])
}

/** The record in a plan may be encoded differently, so it is decoded before the comparison. */
function asDecoded({key, after}: Step & {readonly do: 'writeRecord'}, {keys}: Metadata): string | null {
  return after === null ? null : decodedText(keys, asWritten(key, new TextEncoder().encode(after)))
}
