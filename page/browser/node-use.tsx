/** What a node is short of, and how much of its processor, memory and disks is used. */

import type { ComponentChildren } from 'preact';
import type { NodeUse, ResourceUse, ShownNode } from '../snapshot/cluster-change.ts';
import { playhead } from './viewer.ts';

const pressureWords: Readonly<Record<string, string>> = {
  MemoryPressure: 'memory',
  DiskPressure: 'disk space',
  PIDPressure: 'process IDs',
};

/** Returns what programs on a node lack; empty for a node that has enough. */
export function shortagesOf({ pressure = '' }: ShownNode, use: NodeUse | undefined): string[] {
  const conditions = pressure === '' ? [] : pressure.split(', ');
  const used = use?.resources.filter(({ isShort }) => isShort === true).map(({ name }) => name) ?? [];
  return [...used, ...conditions.map((condition) => pressureWords[condition] ?? condition)];
}

/** Draws a line on the card of a node that is short of something. */
export function Shortage({ node, use }: { node: ShownNode; use: NodeUse | undefined }) {
  const lacking = shortagesOf(node, use);
  return lacking.length === 0 ? null : <div class="short">Low on {lacking.join(', ')}</div>;
}

/** Returns the facts of a node that say what is used and what is short. */
export function useFacts(node: ShownNode): Record<string, ComponentChildren> {
  const use = playhead.snapshot.nodeUses.get(node.name);
  const resources = use?.resources.map((one) => [one.name, <Use key={one.name} {...one} />]) ?? [];
  const throttled = use?.throttled.map(({ name, percent }) => `${name} in ${percent}% of the periods`) ?? [];
  return {
    Hollow: node.isHollow ? 'its pods are only statuses' : '',
    ...Object.fromEntries(resources),
    'Low on': shortagesOf(node, use).join(', '),
    Pressure: node.pressure ?? '',
    Throttled: throttled.join(', '),
  };
}

function Use({ name, percent, requested, capacity }: ResourceUse) {
  return (
    <span class="use">
      <i aria-hidden="true" style={{ '--share': percent / 100 }} />
      {percent}% of {name === 'CPU' ? describeCores(capacity) : describeBytes(capacity)}
      {requested !== undefined && <small>{requested}% requested</small>}
    </span>
  );
}

function describeCores(cores: number): string {
  return cores === 1 ? '1 core' : `${cores} cores`;
}

/** Writes a size as Kubernetes does: `7.8 Gi`. */
function describeBytes(bytes: number): string {
  const gibibytes = bytes / 2 ** 30;
  return gibibytes >= 1 ? `${Math.round(gibibytes * 10) / 10} Gi` : `${Math.round(bytes / 2 ** 20)} Mi`;
}
