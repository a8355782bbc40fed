/** Finds the add-ons and programs that cannot do their work: the API server refuses them, or they log errors. */

import { addonAt } from '../../../cluster/addons/addon-at.ts';
import type { LogLevel } from '../../../protocol/actor.ts';
import { findResource, groupResource, resourceKinds } from '../../../protocol/kubernetes/resources.ts';
import { type LoggedRefusal, refusalMessage, toleratedMessage } from '../../../protocol/rest/logged-refusal.ts';
import { isComponent, podOf } from '../../../protocol/subjects.ts';
import { formatTimes } from '../../../protocol/text/counts.ts';
import type { AddonModule } from '../../../runtimes/modules/addon-module.ts';
import type { ObjectWrite } from '../../invariants/cluster/stored-objects.ts';
import type { RunWarning } from '../../outcome.ts';

/** Equal refusals of one client. */
interface Refusals extends Pick<LoggedRefusal, 'from' | 'verb' | 'resource' | 'isForbidden'> {
  /** `the add-on watcher`, `the service account default/operator`. */
  readonly client: string;
  /** From how many refusals on they are no accident. */
  readonly countMin: number;
  count: number;
  lastMs: number;
}

// The most different refusals, and errors of one add-on, that are kept. Programs can make up any number.
const refusalsMax = 100;
const errorsMax = 5;
/** How long an API server may still refuse after a write that allows a request, in ms. */
const cacheLagMs = 200;

/** Follows the logs of a run. */
export class StuckClients {
  private readonly refusals = new Map<string, Refusals>();
  /** How often each add-on has logged each error. */
  private readonly errors = new Map<string, Map<string, number>>();
  /** When the last role or binding was written, and the definition of each custom resource, in ms since the epoch. */
  private rolesWrittenMs = Number.NEGATIVE_INFINITY;
  private readonly definedMs = new Map<string, number>();
  private readonly modules: readonly AddonModule[];

  constructor(modules: readonly AddonModule[]) {
    this.modules = modules;
  }

  handleLog(address: string, level: LogLevel, message: string, fields: object | undefined, atMs: number): void {
    if (message === refusalMessage) this.#addRefusal(fields as LoggedRefusal, atMs);
    else if (message === toleratedMessage)
      for (const [key, { from }] of this.refusals) if (from === address) this.refusals.delete(key);
    const addon = level === 'error' ? addonAt(this.modules, address) : undefined;
    if (addon === undefined) return;
    const counts = this.errors.get(addon) ?? new Map<string, number>();
    this.errors.set(addon, counts);
    const text = String(message).slice(0, 300);
    const key = counts.has(text) || counts.size < errorsMax ? text : '';
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }

  /** Handles a write that was read at `nowMs`, which can be long after it was made. */
  handleWrite({ resource, now, before }: ObjectWrite, nowMs: number): void {
    const isRole = resource.endsWith('.rbac.authorization.k8s.io');
    if (now === undefined || !(isRole || resource === 'customresourcedefinitions.apiextensions.k8s.io')) return;
    const createdMs = Date.parse(now.metadata.creationTimestamp ?? '') + 1000;
    const atMs = before === undefined ? Math.min(nowMs, createdMs) : nowMs;
    if (isRole) this.rolesWrittenMs = atMs;
    else this.definedMs.set(now.metadata.name, atMs);
  }

  /** Returns the warnings at the end of a run. A refusal does not count if a later write may have resolved it. */
  find(): RunWarning[] {
    const lasting = [...this.refusals.values()].filter(({ isForbidden, resource, count, countMin, lastMs }) => {
      const changedMs = isForbidden ? this.rolesWrittenMs : this.definedMs.get(resource);
      return count >= countMin && lastMs > (changedMs ?? Number.NEGATIVE_INFINITY) + cacheLagMs;
    });
    return [
      ...[...Map.groupBy(lasting, ({ client, isForbidden }) => `${client} ${isForbidden}`).values()].map(
        describeRefusals,
      ),
      ...[...this.errors].map(([addon, counts]) => describeErrors(addon, counts)),
    ];
  }

  #addRefusal({ from, user, verb, resource, isForbidden }: LoggedRefusal, atMs: number): void {
    const addon = addonAt(this.modules, from);
    // The API server makes the calls for the HTTP requests of pods.
    const isInPod = podOf(from) !== undefined || from.split('.')[2] === 'apiserver';
    // Kubernetes's own components report their trouble in Events.
    if (addon === undefined && !isInPod && (isComponent(from) || user === undefined)) return;
    const client = addon === undefined ? describeUser(user) : `the add-on ${addon}`;
    // A program may ask once whether an optional resource exists, and a person with kubectl may try anything.
    const countMin = addon !== undefined ? 1 : !isInPod ? 3 : isForbidden ? 1 : 2;
    const key = `${client} ${verb} ${resource} ${isForbidden}`;
    const known = this.refusals.get(key);
    if (known !== undefined) Object.assign(known, { from, count: known.count + 1, lastMs: atMs });
    else if (this.refusals.size < refusalsMax)
      this.refusals.set(key, { from, client, verb, resource, isForbidden, countMin, count: 1, lastMs: atMs });
  }
}

function describeUser(user: string | undefined): string {
  if (user === undefined) return 'a program in a pod';
  const [, namespace, name] = /^system:serviceaccount:([^:]+):(.+)$/.exec(user) ?? [];
  return name === undefined ? `the user ${user}` : `the service account ${namespace}/${name}`;
}

function describeRefusals(all: readonly Refusals[]): RunWarning {
  const { client, isForbidden } = all[0] as Refusals;
  const requests = all.map(({ verb, resource, count }) => {
    const meant = isForbidden ? undefined : fullNameOf(resource);
    const notes = [formatTimes(count), ...(meant ? [`did you mean ${meant}?`] : [])];
    return `${verb} ${resource} (${notes.join('; ')})`;
  });
  const why = isForbidden ? 'RBAC does not allow it to' : 'the API server has no such resource to';
  return { name: 'refused', text: `${client} was refused to the end of the run: ${why} ${requests.join(', ')}` };
}

/** Returns the name with its group for a built-in resource that was named without it. */
function fullNameOf(resource: string): string | undefined {
  const kind = findResource(resource) ? undefined : resourceKinds.find((one) => one.resource === resource);
  return kind && groupResource(kind);
}

function describeErrors(addon: string, counts: ReadonlyMap<string, number>): RunWarning {
  const errors = [...counts].map(([text, count]) =>
    text === '' ? `${count} more with other texts` : `"${text}"${count === 1 ? '' : ` (${count} times)`}`,
  );
  return { name: 'addon-errors', text: `the add-on ${addon} logged errors: ${errors.join(', ')}` };
}
