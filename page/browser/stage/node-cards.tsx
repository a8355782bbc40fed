/** The nodes of a small cluster: a card for each, with the names of its pods. */

import type { NodeUse, ShownNode, ShownPod } from '../../snapshot/cluster-change.ts';
import { Shortage } from '../node-use.tsx';
import { playhead, select, selection, shownMs, snapshotVersion } from '../viewer.ts';
import { formatDuration, nameOfZone } from '../words.ts';
import { FaultMarks, faultsOnNode } from './fault-marks.tsx';
import { PodButtons } from './pod-buttons.tsx';

/** The pods that a card has room for. */
const podsShown = 8;

/** Draws a card for each node. */
export function NodeCards({ nodes }: { nodes: readonly ShownNode[] }) {
  snapshotVersion.value;
  return (
    <div class="nodes">
      {nodes.map((node) => (
        <NodeCard
          key={node.name}
          node={node}
          pods={playhead.snapshot.podsOn(node.name)}
          use={playhead.snapshot.nodeUses.get(node.name)}
        />
      ))}
    </div>
  );
}

interface NodeCardProps {
  readonly node: ShownNode;
  readonly pods: readonly ShownPod[];
  readonly use: NodeUse | undefined;
}

/** Draws a node. */
function NodeCard({ node, pods, use }: NodeCardProps) {
  const { name, zone, status, power } = node;
  const selected = selection.value;
  const faults = faultsOnNode(name);
  return (
    <div
      class={`node ${power === 'on' ? '' : 'dead'}`}
      data-faulty={faults.length > 0}
      data-place={`node/${name}`}
      data-selected={selected?.is === 'node' && selected.name === name}
    >
      <button type="button" class="node-head" onClick={() => select({ is: 'node', name })}>
        <b>{name}</b>
        {zone !== '' && <span>{nameOfZone(zone)}</span>}
        <em class={status === 'Ready' ? 'well' : status.startsWith('Ready') ? 'waiting' : 'wrong'}>
          {breakable(status)}
        </em>
      </button>
      <Truth node={node} />
      <FaultMarks faults={faults} />
      <Shortage node={node} use={use} />
      <PodButtons pods={pods} most={podsShown} />
    </div>
  );
}

/** Lets a long status such as `Ready,SchedulingDisabled` go on in the next line. */
function breakable(status: string) {
  const [first = '', ...more] = status.split(',');
  return [
    first,
    ...more.map((part) => (
      <>
        ,<wbr />
        {part}
      </>
    )),
  ];
}

/** Says what no real cluster can show: that a node is dead, and for how long nobody notices. */
export function Truth({ node: { power, status, silentFromMs, silentToMs } }: { node: ShownNode }) {
  if (silentFromMs === undefined || silentToMs === undefined) return null;
  const leftMs = silentToMs - shownMs.value;
  const isReady = status.startsWith('Ready');
  const share = Math.min(1, Math.max(0, leftMs / (silentToMs - silentFromMs)));
  const truth = { on: 'Silent', 'no kubelet': 'No kubelet', 'no power': 'No power' }[power];
  const left = formatDuration(leftMs);
  return (
    <div class="truth">
      <b>{truth}</b>
      {leftMs > 0 && (
        <>
          <span>{isReady ? `Counts as Ready for ${left}` : `Keeps its pods for ${left}`}</span>
          <i class="left" style={{ '--share': share }} />
        </>
      )}
    </div>
  );
}
