/** What is known of the selected thing: facts, pods or requests, transitions, messages, and how to break it. */

import { type ComponentChildren, Fragment } from 'preact';
import type { ShownPod } from '../../snapshot/cluster-change.ts';
import { isPodOf } from '../../snapshot/service-calls.ts';
import type { Selection } from '../address-state.ts';
import { MessagesButton } from '../diagram/view-switch.tsx';
import { nameOfNode } from '../graph/call-traffic.ts';
import { sumOf } from '../headline/failing-requests.ts';
import { useFacts } from '../node-use.tsx';
import { describePod, PodMark } from '../pod-mark.tsx';
import { Why } from '../reasons/why.tsx';
import { Truth } from '../stage/node-cards.tsx';
import { PodButtons } from '../stage/pod-buttons.tsx';
import { actorReport, playhead, select, selectPart, snapshotVersion } from '../viewer.ts';
import { byName, describeRole, formatShare } from '../words.ts';
import { actingParts } from './acting-parts.ts';
import { ActiveFaults } from './active-faults.tsx';
import { ActivitySection } from './activities.tsx';
import { ActorEvents } from './actor-events.tsx';
import { describeActor, isMainActor, type NamedActor } from './actor-names.ts';
import { CallList } from './call-list.tsx';
import { PodLogs } from './pod-logs.tsx';
import { StatechartSection } from './statechart.tsx';

/** Returns the name of a selection. */
export function titleOf(selected: Selection): string {
  const { pods } = playhead.snapshot;
  if (selected.is === 'node') return selected.name;
  if (selected.is === 'service') return nameOfNode(selected.key);
  if (selected.is === 'pod') return pods.get(selected.id)?.name ?? 'a pod that is gone';
  return describeActor(selected.address).name;
}

/** Draws the details. */
export function SelectionDetails({ selected }: { selected: Selection }) {
  snapshotVersion.value;
  return (
    <div class="details">
      <section>
        <h2>{titleOf(selected)}</h2>
        <Facts selected={selected} />
        <MessagesButton selected={selected} />
      </section>
      <Why selected={selected} />
      <Fragment key={JSON.stringify({ ...selected, part: undefined })}>
        <ActiveFaults selected={selected} />
        <actingParts.BreakIt selected={selected} />
      </Fragment>
      {selected.is === 'pod' && <PodLogs />}
      <ActorChoice />
      <ActivitySection />
      <StatechartSection />
      <ActorEvents />
    </div>
  );
}

function Facts({ selected }: { selected: Selection }) {
  const { snapshot } = playhead;
  if (selected.is === 'node') {
    const node = snapshot.nodes.get(selected.name);
    if (node === undefined) return <p>It does not exist at this time.</p>;
    const pods = snapshot.podsOn(selected.name);
    return (
      <>
        <FactList
          facts={{
            Status: node.status,
            Zone: node.zone,
            Rack: node.rack,
            Runs: node.power === 'on' ? 'yes' : node.power,
            ...useFacts(node),
          }}
        />
        <Truth node={node} />
        <PodList pods={pods} />
      </>
    );
  }
  if (selected.is === 'pod') {
    const pod = snapshot.pods.get(selected.id);
    if (pod === undefined) return <p>It does not exist at this time.</p>;
    const { namespace, node, status, health, runs } = pod;
    return (
      <FactList
        facts={{
          Namespace: namespace,
          Node: node || 'none yet',
          Status: status,
          Ready: health === 'ready' ? 'yes' : 'no',
          Runs: runs ? 'yes' : 'no',
        }}
      />
    );
  }
  if (selected.is === 'service') return <ServiceFacts service={selected.key} />;
  const replica = snapshot.replicas.get(selected.address);
  return <FactList facts={{ Role: describeRole(replica?.role ?? ''), Address: selected.address }} />;
}

/** The pods of a Service that are listed. */
const servicePodsMax = 30;

function ServiceFacts({ service }: { service: string }) {
  const pods = [...playhead.snapshot.pods.values()].filter((pod) => isPodOf(service, pod));
  const counts = playhead.snapshot.requests.get(service) ?? [];
  const { answered, failed } = sumOf(counts);
  const nodes = new Map<string, [number, number]>();
  for (const count of counts) {
    for (const [node, [good, bad]] of Object.entries(count.nodes)) {
      const [goodBefore, badBefore] = nodes.get(node) ?? [0, 0];
      nodes.set(node, [goodBefore + good, badBefore + bad]);
    }
  }
  return (
    <>
      <FactList
        facts={
          answered + failed === 0
            ? { Requests: 'none in the last minute' }
            : { Answered: `${formatShare(answered, answered + failed)} in the last minute`, Failed: String(failed) }
        }
      />
      <PodButtons pods={pods} most={servicePodsMax} />
      <CallList service={service} end="from" />
      <CallList service={service} end="to" />
      <table class="calls">
        {nodes.size > 0 && <caption>By node, in the last minute</caption>}
        <tbody>
          {[...nodes]
            .sort(([a], [b]) => byName(a, b))
            .map(([node, [good, bad]]) => (
              <tr key={node}>
                <td>{node === '' ? 'no pod chosen' : node}</td>
                <td>{good} answered</td>
                <td class={bad > 0 ? 'wrong' : ''}>{bad > 0 ? `${bad} failed` : ''}</td>
              </tr>
            ))}
        </tbody>
      </table>
    </>
  );
}

function FactList({ facts }: { facts: Readonly<Record<string, ComponentChildren>> }) {
  return (
    <dl>
      {Object.entries(facts)
        .filter(([, value]) => value !== '')
        .map(([name, value]) => (
          <>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </>
        ))}
    </dl>
  );
}

function PodList({ pods }: { pods: readonly ShownPod[] }) {
  return (
    <ul class="pods">
      {[...pods]
        .sort((a, b) => byName(a.name, b.name))
        .map((pod) => (
          <li key={pod.id}>
            <button
              type="button"
              class="pod"
              aria-label={describePod(pod)}
              onClick={() => select({ is: 'pod', id: pod.id })}
            >
              <PodMark {...pod} />
              <span>{pod.name}</span>
            </button>
          </li>
        ))}
    </ul>
  );
}

/** Draws a button for each program, and a list of what runs inside of them. */
function ActorChoice() {
  const shown = actorReport.value?.address;
  const actors = (actorReport.value?.members ?? [])
    .map(describeActor)
    .sort((a, b) => a.rank - b.rank || byName(a.name, b.name));
  const programs = actors.filter(({ address }) => isMainActor(address));
  const inner = actors.filter(({ address }) => !isMainActor(address));
  if (actors.length < 2) return null;
  return (
    <section class="actor-choice">
      <h3>Inspect</h3>
      <fieldset aria-label="Actor">
        {programs.map(({ address, name }) => (
          <button type="button" key={address} aria-pressed={address === shown} onClick={() => selectPart(address)}>
            {name}
          </button>
        ))}
        {inner.length > 0 && (
          <select
            aria-label="Parts inside"
            value={inner.some(({ address }) => address === shown) ? shown : ''}
            onChange={({ currentTarget: { value } }) => value !== '' && selectPart(value)}
          >
            <option value="">parts inside…</option>
            {programs.map((program) => (
              <InnerActors key={program.address} program={program} inner={inner} />
            ))}
          </select>
        )}
      </fieldset>
    </section>
  );
}

/** Lists what runs inside of one program. */
function InnerActors({ program, inner }: { program: NamedActor; inner: readonly NamedActor[] }) {
  const own = inner.filter(({ address }) => address.startsWith(`${program.address}.`));
  if (own.length === 0) return null;
  return (
    <optgroup label={program.name}>
      {own.map(({ address, name }) => (
        <option key={address} value={address}>
          {name}
        </option>
      ))}
    </optgroup>
  );
}
