/** The names in a log, and the search for pods, workloads and flows of traffic by theirs. */

import { nameActor } from '../../../deploy/log/actor-names.ts';
import type { ContainerInput } from '../../../protocol/messages/container.ts';
import type { Pod, Service } from '../../../protocol/objects.ts';
import { closestWord } from '../../../protocol/spelling.ts';
import { unescapeToken } from '../../../protocol/subjects.ts';
import type { TraceRecord } from '../../../protocol/trace/records.ts';
import type { ActorNames } from '../../../replay/actor-names.ts';
import { containerInputOf } from '../../../replay/log/container-starts.ts';
import { nameOfClient } from '../../../replay/why/facts/run-facts.ts';
import { kindNamed } from '../../../trace/object-mentions.ts';
import { messageOf } from '../../../trace/record-filter.ts';
import { storedVersionsIn } from '../../../trace/stored-versions.ts';
import { UsageError } from '../../shared/arguments.ts';

const containerAddress = /\.pod\.([^.]+)\.container\.([^.]+)$/;

/** Something that a user can ask for, and the addresses and IPs that belong to it. */
interface Subject {
  /** In lower case; `traffic` for a flow. */
  readonly kind: string;
  readonly name: string;
  readonly member: string;
}

export class LogNames {
  readonly #actors: ActorNames;
  /** The pods by their UIDs, and their containers. */
  readonly #pods = new Map<string, Pod>();
  readonly #containers = new Map<string, ContainerInput>();
  readonly #services = new Map<string, Service>();
  readonly #podsByIp = new Map<string, Set<string>>();
  readonly #clients = new Set<string>();
  readonly #known = new Map<string, string>();

  constructor(actors: ActorNames) {
    this.#actors = actors;
  }

  handleRecord(record: TraceRecord): void {
    const message = messageOf(record);
    if (message !== undefined) {
      if (record.what === 'message.sent') for (const { kv } of storedVersionsIn(message)) this.addObject(kv.value);
    } else if (record.what === 'actor.spawned' || record.what === 'actor.saved') {
      const input = containerInputOf(record);
      if (input !== undefined) {
        this.#containers.set(record.address, input);
        this.#podsByIp.getOrInsertComputed(input.ip, () => new Set()).add(input.pod);
      } else if (nameOfClient(record.address) !== undefined) this.#clients.add(record.address);
    }
  }

  addObject(object: unknown): void {
    const { kind, metadata, spec } = Object(object);
    if (kind === 'Pod') this.#pods.set(metadata.uid, object as Pod);
    else if (kind === 'Service' && spec?.clusterIP) this.#services.set(spec.clusterIP, object as Service);
  }

  /** Returns the pod of a container, as it was last stored. */
  podOf(address: string): Pod | undefined {
    return this.#pods.get(containerAddress.exec(address)?.[1] ?? '');
  }

  /** Names a container by its pod, and by its own name too if the pod has several. */
  readonly nameOf = (address: string): string =>
    this.#known.getOrInsertComputed(address, () => {
      const [, uid = '', container] = containerAddress.exec(address) ?? [];
      if (container === undefined) return nameOfClient(address) ?? nameActor(address).name;
      const token = containerAddress.exec(this.#actors.withNames(address))?.[1] ?? uid;
      // A trace that begins midway may lack the pod's worker, from which the token comes.
      const known = this.#containers.get(address)?.pod ?? this.#pods.get(uid)?.metadata.name ?? uid;
      const pod = token === uid ? known : unescapeToken(token);
      const { containers = [], initContainers = [] } = this.#pods.get(uid)?.spec ?? {};
      const isOnly =
        containers.length + initContainers.length === 1 && containers[0]?.name === unescapeToken(container);
      return isOnly ? pod : `${pod}/${unescapeToken(container)}`;
    });

  podNameOf(container: string): string {
    return this.nameOf(container).split('/')[0] ?? '';
  }

  /** An address that several pods have had stays an address. */
  readonly nameOfIp = (ip: string): string => {
    const [pod, other] = this.#podsByIp.get(ip) ?? [];
    return this.#services.get(ip)?.metadata.name ?? (pod !== undefined && other === undefined ? pod : ip);
  };

  /** Returns the addresses of actors, and the IPs of Services and pods, that a name stands for. */
  find(text: string): readonly string[] {
    const [first = '', second] = text.split(/\/(.*)/s);
    const kind = second === undefined ? undefined : (kindNamed(first)?.kind ?? first).toLowerCase();
    const found = this.#subjects().filter((one) => one.name === text || (one.kind === kind && one.name === second));
    return found.map(({ member }) => member);
  }

  /** The same for a name that must stand for something. @throws UsageError */
  select(text: string): readonly string[] {
    const found = this.find(text);
    if (found.length > 0) return found;
    const [, second] = text.split(/\/(.*)/s);
    const subjects = this.#subjects();
    const close = closestWord(second ?? text, new Set(subjects.map(({ name }) => name)));
    const fix =
      close === undefined || close === second ? 'omit it to see the names of all' : `did you mean "${close}"?`;
    throw new UsageError(`this trace has no pod, workload, Service or traffic "${text}"`, fix);
  }

  #subjects(): readonly Subject[] {
    const subjects: Subject[] = [];
    for (const member of this.#clients) subjects.push({ kind: 'traffic', name: this.nameOf(member), member });
    for (const [member, { metadata }] of this.#services)
      subjects.push({ kind: 'service', name: metadata.name, member });
    for (const [member, [name = '', other]] of this.#podsByIp)
      if (other === undefined) subjects.push({ kind: 'pod', name, member });
    for (const member of this.#containers.keys()) {
      const [, uid = '', container = ''] = containerAddress.exec(member) ?? [];
      const pod = this.#pods.get(uid);
      const shown = this.podNameOf(member);
      for (const name of [shown, pod?.metadata.name ?? shown])
        subjects.push(
          { kind: 'pod', name, member },
          { kind: 'pod', name: `${name}/${unescapeToken(container)}`, member },
        );
      if (pod !== undefined) for (const owner of this.#ownersOf(pod)) subjects.push({ ...owner, member });
    }
    return subjects;
  }

  /** Returns the workloads of a pod, and the Services that select it. */
  #ownersOf({ metadata }: Pod): readonly Omit<Subject, 'member'>[] {
    const { ownerReferences = [], labels = {}, namespace } = metadata;
    const owners = ownerReferences.map(({ kind, name }) => ({ kind: kind.toLowerCase(), name }));
    for (const { kind, name } of [...owners]) {
      const stem = name.slice(0, name.lastIndexOf('-'));
      if (kind === 'replicaset' && name === `${stem}-${labels['pod-template-hash']}`)
        owners.push({ kind: 'deployment', name: stem });
      // A CronJob names each Job by the minute at which it is due.
      if (kind === 'job' && /^-\d{8}$/.test(name.slice(stem.length))) owners.push({ kind: 'cronjob', name: stem });
    }
    for (const service of this.#services.values()) {
      const selector = Object.entries(service.spec?.selector ?? {});
      const selects = selector.length > 0 && selector.every(([key, value]) => labels[key] === value);
      if (selects && service.metadata.namespace === namespace)
        owners.push({ kind: 'service', name: service.metadata.name });
    }
    return owners;
  }
}
