/** Records a cluster as a live one is recorded, but in virtual time: with commands of faults, kubectl and traffic. */

import { type ClusterSpec, nodesOf, singleControlPlane } from '../../../cluster/cluster-spec.ts';
import { actorDefinitions } from '../../../cluster/components.ts';
import { Kubectl } from '../../../cluster/kubectl/kubectl.ts';
import { setUpCluster } from '../../../cluster/set-up.ts';
import { LiveTraffic } from '../../../deploy/live/live-traffic.ts';
import { Engine } from '../../../engine/engine.ts';
import type { FaultSpec } from '../../../faults/commands/fault-command.ts';
import { HostFaults } from '../../../faults/commands/host-faults.ts';
import { localHost, localInventory } from '../../../faults/make-inventory.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { TraceFile } from '../../../trace/trace-file.ts';
import { fileBlocks, TraceRecorder } from '../../../trace/trace-recorder.ts';

/** A running cluster. Nothing is recorded before `record`. */
export class LiveRun {
  readonly engine = new Engine({ seed: 'live', definitions: actorDefinitions, onFailure: 'crash' });
  readonly kubectl: Kubectl;
  readonly spec: ClusterSpec;
  readonly #faults: HostFaults;
  readonly #traffic: LiveTraffic;
  #close = () => {};

  constructor(more: Partial<ClusterSpec> = {}) {
    const nodes = nodesOf([{ count: 3, prefix: 'b-' }]);
    const spec = { name: 'c', nodes, controlPlane: singleControlPlane, settings: {}, images: [], ...more };
    const cluster = setUpCluster(this.engine, { cluster: spec, isSupervised: true });
    this.spec = spec;
    this.kubectl = new Kubectl(cluster);
    this.#traffic = new LiveTraffic(cluster);
    this.#faults = new HostFaults({
      engine: this.engine,
      host: localHost,
      inventory: () => localInventory(spec, spec.nodes),
      // `fault` ends them.
      callAt: () => () => {},
    });
    this.engine.runFor(8_000);
  }

  /** Creates a Deployment of web servers and its Service, and waits for them. */
  deploy(name: string, replicas: number): void {
    const metadata = { name, namespace: 'default' };
    const labels = { app: name };
    const containers = [{ name: 'web', image: 'nginx', ports: [{ containerPort: 80 }] }];
    const spec = {
      replicas,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers } },
    };
    this.kubectl.apply({ apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec } as KubernetesObject);
    const service = { selector: labels, ports: [{ port: 80 }] };
    this.kubectl.apply({ apiVersion: 'v1', kind: 'Service', metadata, spec: service } as KubernetesObject);
    this.engine.runFor(8_000);
  }

  sendTraffic(to: string, ratePerSecond: number): void {
    this.#traffic.answer({ do: 'traffic', to, ratePerSecond });
  }

  /** Injects a fault, runs for its duration, and ends it. Returns the host's answer. */
  fault(fault: FaultSpec, forMs?: number): string {
    const { did } = this.#faults.answer({ do: 'fault', command: { fault, ...(forMs !== undefined && { forMs }) } });
    this.engine.runFor(forMs ?? 0);
    this.#faults.answer({ do: 'heal', all: true });
    return did;
  }

  /** Begins a trace in the middle of the run, as that of all hosts. */
  record(path: string): void {
    const { engine } = this;
    const facts = { level: 'messages', version: 'test', code: '', seed: engine.seed } as const;
    const setUp = { cluster: this.spec, boots: 0, isSupervised: true, disks: new Map() };
    const file = new TraceFile(path, { ...facts, ...setUp, source: 'hosts', epochMs: engine.now() });
    const clock = { host: 'a', baseMs: engine.epochMs, offsetMs: 0 };
    const trace = new TraceRecorder('messages', clock, (block) => file.add(block), fileBlocks);
    const actors = engine.actors().map((address) => [address, engine.summarizeActor(address)?.kind ?? ''] as const);
    trace.begin({ ...facts, epochMs: engine.epochMs, actors }, engine.now());
    const stop = engine.record(trace);
    this.#close = () => {
      stop();
      trace.end('the recording was stopped', engine.now());
      trace.flush();
      file.close();
    };
  }

  /** Runs for a time, and ends the trace. */
  finish(afterMs: number): void {
    this.engine.runFor(afterMs);
    this.#close();
  }
}
