/** The control plane: a card for each replica, and the API servers as a bar that all messages pass. */

import type { ShownReplica } from '../../snapshot/cluster-change.ts';
import { isOutside } from '../shown-addons.ts';
import { playhead, select, selection, shownMs, snapshotVersion } from '../viewer.ts';
import { byName, describeRole, formatCount, isOut, leads, programs } from '../words.ts';
import { faultsOnReplica } from './fault-marks.tsx';

/** Draws everything above the nodes. */
export function ControlPlane() {
  snapshotVersion.value;
  const replicas = [...playhead.snapshot.replicas.values()].sort((a, b) => byName(a.address, b.address));
  const groups = Object.keys(programs)
    .filter((component) => component !== 'apiserver')
    .map((component) => replicas.filter((replica) => replica.component === component))
    .filter((group) => group.length > 0);
  const servers = replicas.filter(({ component }) => component === 'apiserver');
  return (
    <>
      <div class="control-plane">
        {groups.map((group) => (
          <section key={group[0]!.component} style={{ flexGrow: group.length }}>
            <h3>{programs[group[0]!.component]}</h3>
            <div class="replicas">
              {group.map((replica) => (
                <Replica key={replica.address} replica={replica} name={nameOf(replica)} />
              ))}
            </div>
          </section>
        ))}
      </div>
      <div class="api-servers">
        {servers.map((replica) => (
          <Replica key={replica.address} replica={replica} name={`kube-apiserver-${replica.index}`}>
            <em>{formatCount(messagesOf(replica.address))} messages/s</em>
          </Replica>
        ))}
      </div>
    </>
  );
}

function Replica({ replica, name, children }: { replica: ShownReplica; name: string; children?: preact.JSX.Element }) {
  const { address, role } = replica;
  const selected = selection.value;
  const isSelected = selected?.is === 'replica' && selected.address === address;
  const state = isOut(role) ? 'dead' : leads(role) ? 'leads' : role === 'starting' ? 'waiting' : '';
  return (
    <button
      type="button"
      class={`replica ${state}`}
      data-place={address}
      data-faulty={faultsOnReplica(address).length > 0}
      aria-pressed={isSelected}
      onClick={() => select({ is: 'replica', address })}
    >
      <b>{name}</b>
      <span>{describeRole(role)}</span>
      {children}
    </button>
  );
}

function nameOf(replica: ShownReplica): string {
  const { component, index } = replica;
  if (isOutside(replica)) return 'outside';
  return component === 'etcd' || component === 'dns' ? `${component}-${index}` : `#${index}`;
}

function messagesOf(address: string): number {
  if (shownMs.value === 0) return 0;
  return playhead.snapshot.messages.reduce(
    (sum, [from, to, count]) => (from === address || to === address ? sum + count : sum),
    0,
  );
}
