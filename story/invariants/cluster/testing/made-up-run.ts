/** A run without a cluster: a test makes up the writes, births, deaths and messages that one invariant sees. */

import { emptyMvcc, putTombstone, putVersion } from '../../../../actors/control-plane/etcd/store/mvcc.ts';
import type { EndedActor, SpawnedActor } from '../../../../engine/core/recorder.ts';
import type { ClientEvent } from '../../../../protocol/client-events.ts';
import { storageKey } from '../../../../protocol/kubernetes/storage/storage-keys.ts';
import type { Message } from '../../../../protocol/message.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { ClientRuns } from '../../clients/client-runs.ts';
import { CommittedLog } from '../committed-log.ts';
import { FaultFreePeriods } from '../fault-free-periods.ts';
import { ForbiddenWrites } from '../forbidden-writes.ts';
import type { Invariant, InvariantContext, InvariantHooks } from '../invariant.ts';
import { LeaderLeases } from '../leader-leases.ts';
import { StoredObjects } from '../stored-objects.ts';
import { objectOf } from './made-up-objects.ts';

/** Feeds one invariant, and collects what it reports. */
export class MadeUpRun {
  readonly store = emptyMvcc();
  readonly log = new CommittedLog();
  readonly objects = new StoredObjects();
  readonly leaderLeases = new LeaderLeases();
  readonly faultFreePeriods = new FaultFreePeriods();
  readonly forbiddenWrites = new ForbiddenWrites();
  readonly clients = new ClientRuns(undefined, this.objects, () => ({ nowMs: 0, lastFaultMs: 0, isFaultFree: true }));
  /** The states of actors, by address. */
  readonly states = new Map<string, unknown>();
  readonly violations: string[] = [];
  readonly hooks: InvariantHooks;
  /** How often the invariant says that it was tested. */
  checks = 0;
  nowMs = Date.UTC(2026, 0, 1);

  constructor(invariant: Invariant) {
    const { objects, log, leaderLeases, faultFreePeriods, forbiddenWrites, clients } = this;
    const context: InvariantContext = {
      objects,
      log,
      leaderLeases,
      faultFreePeriods,
      forbiddenWrites,
      clients,
      now: () => this.nowMs,
      elapsed: () => 0,
      stateOf: (address) => this.states.get(address),
      keep: (state) => state,
    };
    this.hooks = invariant.watch(context, {
      checked: () => this.checks++,
      violated: (what) => this.violations.push(what),
    });
  }

  /** Writes an object. Returns it with its resourceVersion, as a client gets it. */
  write(resource: string, object: KubernetesObject): KubernetesObject {
    putVersion(this.store, keyInEtcd(resource, object), object, 0, 1);
    this.#commit();
    return { ...object, metadata: { ...object.metadata, resourceVersion: String(this.store.revision) } };
  }

  delete(resource: string, object: KubernetesObject): void {
    putTombstone(this.store, keyInEtcd(resource, object));
    this.#commit();
  }

  /** Renews a leader's Lease, given as `namespace/name`. */
  renew(lease: string, holderIdentity: string): void {
    const [namespace = '', name = ''] = lease.split('/');
    this.write('leases.coordination.k8s.io', objectOf(name, { metadata: { namespace }, spec: { holderIdentity } }));
  }

  spawn(kind: string, address: string, input: object = {}): void {
    this.hooks.spawned?.({ kind, address, input } as SpawnedActor);
  }

  end(kind: string, address: string, reason: EndedActor['reason'] = 'stopped'): void {
    this.hooks.ended?.({ kind, address, reason } as EndedActor);
  }

  deliver(type: string, fields: Partial<Message>, receiver = 'c.master.apiserver.0'): void {
    const message = { type, sentAt: this.nowMs, request: 0, stream: 0, ...fields } as Message;
    this.forbiddenWrites.delivered[type]?.(message, receiver);
    this.hooks.delivered?.[type]?.(message, receiver);
  }

  /** Reports an event in the name of a container with clients. */
  tellOfClients(event: ClientEvent, address = 'clients'): void {
    this.clients.handleEvent(address, event);
    this.hooks.clientEvent?.(address, event);
  }

  pass(ms = 100): void {
    this.nowMs += ms;
    this.hooks.passed?.();
  }

  #commit(): void {
    this.store.revision++;
    this.log.read(new Map([['etcd-0', this.store]]), (change) => {
      const write = this.objects.applyChange(change);
      if (write === undefined) return;
      this.leaderLeases.handleWrite(write, this.nowMs);
      this.hooks.wrote?.(write);
    });
  }
}

function keyInEtcd(resource: string, { metadata }: KubernetesObject): string {
  return storageKey(resource, metadata.namespace ?? '', metadata.name);
}
