/** The Services of an inventory: by the names that resolve to them, and with the containers behind them. */

import { matchesLabels, selectorFromLabels } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { ClusterInventory, InventoryContainer } from '../../protocol/model-scope.ts';
import type { Service } from '../../protocol/objects.ts';

/** Finds Services and their containers, at a cost that does not grow with the size of the cluster. */
export class ServiceIndex {
  /** The last version of each Service. */
  readonly all: readonly Service[];
  readonly #byKey: ReadonlyMap<string, Service>;
  /** By `namespace key=value` of each label. */
  readonly #containers = new Map<string, InventoryContainer[]>();

  constructor(cluster: ClusterInventory) {
    const services = cluster.objectsOf<Service>('services');
    this.#byKey = new Map(services.map((one) => [`${one.metadata.name}.${one.metadata.namespace}`, one]));
    this.all = [...this.#byKey.values()];
    for (const container of cluster.containers) {
      const { namespace, labels } = container.pod.metadata;
      for (const key of labelKeys(namespace, labels)) {
        if (!this.#containers.has(key)) this.#containers.set(key, []);
        this.#containers.get(key)?.push(container);
      }
    }
  }

  /** Returns the Service that a host name stands for in a namespace: `db`, `db.shop.svc`, or `db-0.db` for one of its pods. */
  resolve(host: string, namespace = 'default'): Service | undefined {
    const parts = host.replace(/\.svc(\..*)?$/, '').split('.');
    const [first, second, third] = parts;
    if (parts.length === 1) return this.#byKey.get(`${first}.${namespace}`);
    if (parts.length === 2) return this.#byKey.get(`${first}.${second}`) ?? this.#headless(`${second}.${namespace}`);
    return parts.length === 3 ? this.#headless(`${second}.${third}`) : undefined;
  }

  #headless(key: string): Service | undefined {
    const service = this.#byKey.get(key);
    return service?.spec.clusterIP === 'None' ? service : undefined;
  }

  /** Returns the containers of the pods that a Service selects. */
  containersBehind({ metadata, spec }: Service): readonly InventoryContainer[] {
    const lists = labelKeys(metadata.namespace, spec.selector).map((key) => this.#containers.get(key) ?? []);
    const [shortest = []] = lists.sort((a, b) => a.length - b.length);
    const selector = selectorFromLabels(spec.selector);
    return shortest.filter(({ pod }) => matchesLabels(selector, pod.metadata.labels));
  }
}

function labelKeys(namespace: string | undefined, labels: Readonly<Record<string, string>> = {}): string[] {
  return Object.entries(labels).map(([key, value]) => `${namespace} ${key}=${value}`);
}
