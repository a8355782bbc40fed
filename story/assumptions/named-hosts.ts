/** Finds the host names in what containers are told: their variables, arguments, and mounted ConfigMaps and Secrets. */

import { ownField } from '../../protocol/copy-object.ts';
import { decodeBase64Text } from '../../protocol/kubernetes/base64.ts';
import { objectKey } from '../../protocol/kubernetes/meta.ts';
import { memoizeByObject } from '../../protocol/memoize.ts';
import type { ClusterInventory, InventoryContainer } from '../../protocol/model-scope.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';

/** A host in a text. */
export interface Address {
  readonly host: string;
  readonly port: number | undefined;
  /** `redis` for `redis://cache`. */
  readonly scheme: string | undefined;
  /** The name of the setting that it is the value of, as far as the text shows it. */
  readonly setting: string;
}

/** A host name in the configuration of a container, and where it stands. */
export interface NamedHost extends Address {
  /** The name of the variable or file, or `in its arguments`. */
  readonly source: string;
  readonly place: 'env' | 'envFrom' | 'args' | 'file';
  /** The ConfigMap or Secret that has the text. */
  readonly holder?: KubernetesObject | undefined;
  /** Whether the text may have the value of a Secret. */
  readonly isSecret: boolean;
}

type Texts = Readonly<Record<string, string>>;
type ContainerInPod = Pick<InventoryContainer, 'pod' | 'container'>;
type Variable = Pick<NamedHost, 'place' | 'holder'> & { readonly text: string };

/** The variables, ConfigMaps and Secrets of containers. */
export class Configuration {
  readonly #objects = new Map<string, KubernetesObject>();
  /** Many containers may have the same variables. */
  readonly #addresses = new Map<string, Address[]>();

  constructor(inventory: Pick<ClusterInventory, 'objectsOf'>) {
    for (const resource of ['configmaps', 'secrets'])
      for (const object of inventory.objectsOf(resource)) this.#objects.set(`${resource} ${objectKey(object)}`, object);
  }

  variablesOf(candidate: ContainerInPod): Texts {
    return Object.fromEntries([...this.#variablesOf(candidate)].map(([name, { text }]) => [name, text]));
  }

  hostsOf(candidate: ContainerInPod): NamedHost[] {
    const { command = [], args = [] } = candidate.container;
    const variables = this.#variablesOf(candidate);
    const find = (written: string, source: string, { place, holder }: Omit<Variable, 'text'>): NamedHost[] => {
      let isSecret = holder?.kind === 'Secret';
      const text = written.replace(/\$\((\w+)\)/g, (all, name) => {
        isSecret ||= variables.get(name)?.holder?.kind === 'Secret';
        return variables.get(name)?.text ?? all;
      });
      const addresses = this.#addresses.getOrInsertComputed(text, () => addressesIn(text));
      return addresses.map((address) => ({ ...address, source, place, holder, isSecret }));
    };
    return [
      ...[...variables].flatMap(([name, variable]) => find(`${name}=${variable.text}`, name, variable)),
      ...find([...command, ...args].join(' '), 'in its arguments', { place: 'args' }),
      ...this.#mountedOf(candidate).flatMap(({ holder, has }) =>
        hostsInFiles(holder).filter(({ source }) => has(source)),
      ),
    ];
  }

  /** Returns the text of a key of the ConfigMaps and Secrets that a container mounts. */
  fileOf(candidate: ContainerInPod, key: string): string | undefined {
    return this.#mountedOf(candidate).flatMap(({ holder }) => ownField(textsOf(holder), key) ?? [])[0];
  }

  /** Returns the objects in a container's volumes, and for each whether the container gets a key of it. */
  #mountedOf({ pod, container: { volumeMounts = [] } }: ContainerInPod) {
    return (pod.spec.volumes ?? []).flatMap(({ name, configMap, secret, projected }) => {
      const subPaths = volumeMounts.flatMap((mount) => (mount.name === name ? [mount.subPath] : []));
      const sources = [
        { configMap, secret: secret && { ...secret, name: secret.secretName } },
        ...(projected?.sources ?? []),
      ];
      return (subPaths.length === 0 ? [] : sources).flatMap((source) => {
        const holder = this.#find(pod, source.configMap?.name, source.secret?.name);
        const { items } = source.configMap ?? source.secret ?? {};
        const has = (key: string) => {
          const path = items?.length ? items.find((item) => item.key === key)?.path : key;
          return path !== undefined && subPaths.some((part) => !part || `${path}/`.startsWith(`${part}/`));
        };
        return holder === undefined ? [] : [{ holder, has }];
      });
    });
  }

  readonly #variablesOf = memoizeByObject(({ pod, container }: ContainerInPod): ReadonlyMap<string, Variable> => {
    const variables = new Map<string, Variable>();
    for (const { configMapRef, secretRef, prefix = '' } of container.envFrom ?? []) {
      const holder = this.#find(pod, configMapRef?.name, secretRef?.name);
      for (const [name, text] of Object.entries(holder === undefined ? {} : textsOf(holder)))
        variables.set(prefix + name, { text, place: 'envFrom', holder });
    }
    for (const { name, value, valueFrom } of container.env ?? []) {
      const { configMapKeyRef, secretKeyRef, fieldRef } = valueFrom ?? {};
      const holder = this.#find(pod, configMapKeyRef?.name, secretKeyRef?.name);
      const held = holder && ownField(textsOf(holder), (configMapKeyRef ?? secretKeyRef)?.key ?? '');
      const text = fieldRef?.fieldPath === 'metadata.namespace' ? pod.metadata.namespace : (value ?? held);
      variables.set(name, { text: text ?? '', place: 'env', holder });
    }
    return variables;
  });

  #find({ metadata }: KubernetesObject, configMap?: string, secret?: string): KubernetesObject | undefined {
    const { namespace = '' } = metadata;
    return this.#objects.get(
      configMap === undefined ? `secrets ${namespace}/${secret}` : `configmaps ${namespace}/${configMap}`,
    );
  }
}

const textsOf = memoizeByObject((object: KubernetesObject): Texts => {
  const { data = {}, stringData } = object as { data?: Texts; stringData?: Texts };
  if (object.kind !== 'Secret') return data;
  const decoded = Object.entries(data).map(([key, text]) => [key, decodeBase64Text(text)]);
  return { ...Object.fromEntries(decoded), ...stringData };
});

const isComment = (line: string) => /^(#|\/\/)/.test(line.trimStart());

const hostsInFiles = memoizeByObject((holder: KubernetesObject): NamedHost[] =>
  Object.entries(textsOf(holder)).flatMap(([source, text]) => {
    const lines = text.split('\n').filter((line) => !isComment(line));
    const where = { source, place: 'file', holder, isSecret: holder.kind === 'Secret' } as const;
    return addressesIn(lines.join('\n')).map((address) => ({ ...address, ...where }));
  }),
);

/** The end of the name of a setting whose value is a host. */
const hostSetting =
  /(host|hostname|addr|address|addresse|url|uri|endpoint|server|backend|upstream|broker|node|seed|fqdn|quorum)s?$/i;

/**
 * Returns the words of a text that are written as hosts are: with a port, in a URL, with `.svc`, or as the value of a
 * setting such as `DB_HOST`. A bare word is more often the name of a database or a user.
 */
export function addressesIn(text: string): Address[] {
  const found = new Map<string, Address>();
  let previous = '';
  let setting = '';
  let scheme = undefined as string | undefined;
  let isInAddress = false;
  let endOfLast = 0;
  for (const match of text.matchAll(/[\w.-]+/g)) {
    const host = match[0];
    const index = match.index;
    const before = text.slice(endOfLast, index);
    const after = text.slice(index + host.length, index + host.length + 8);
    endOfLast = index + host.length;
    // The parts of a URL, and the items of a list, belong to the same setting.
    const isContinued: boolean = before.endsWith('//') || (isInAddress && /^[:@,]$/.test(before));
    if (!isContinued) {
      setting = previous;
      scheme = undefined;
    }
    if (before.startsWith('://')) scheme = previous.toLowerCase();
    previous = host;
    // In a URL, the user comes before the host.
    const isUser = /^(:\d*)?@/.test(after) || (before.endsWith('//') && /^:[^\d$]/.test(after));
    const port = /^:(\d{1,5})\b/.exec(after)?.[1];
    const isInUrl = before.endsWith('@') || before.endsWith('://') || before.endsWith(':///');
    const isValue: boolean = (isContinued ? before === ',' : !after.startsWith(':/')) && hostSetting.test(setting);
    const isHost: boolean =
      !isUser && !after.startsWith('(') && (isInUrl || port !== undefined || host.includes('.svc') || isValue);
    isInAddress = isHost || isContinued;
    const key = `${host}:${port}`;
    if (isHost && !found.has(key)) found.set(key, { host, port: Number(port) || undefined, scheme, setting });
  }
  return [...found.values()];
}
