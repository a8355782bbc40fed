/** Runs the scripts of a Node.js program in the pods of a test cluster. */

import { join } from 'node:path';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { languageDefaults, type NodeSettings } from '../../runtimes/modules/addon-module.ts';
import { nodeAddonOf, readNodeModule } from '../../runtimes/node/modules.ts';
import { startTestCluster, type TestCluster, type TestClusterOptions } from '../test-cluster.ts';

/** Runs a case of `programs/`: `main.mjs MODULE CASE`. */
export const mainScript = join(import.meta.dirname, 'programs/main.mjs');

/** Returns the fields of a container and of its pod for a volume. */
export function withVolume(mountPath: string, volume: object = { emptyDir: {} }): [object, object] {
  return [{ volumeMounts: [{ name: 'data', mountPath }] }, { volumes: [{ name: 'data', ...volume }] }];
}

/** How a container has ended. */
export interface Ending {
  readonly code: number | undefined;
  readonly log: readonly string[];
}

/** A cluster in which the image `program` has a script with its folder. */
export class NodePods {
  readonly cluster: TestCluster;
  /** What the containers have named as not simulated. */
  readonly omissions: string[] = [];
  #count = 0;

  constructor(script: string, options: TestClusterOptions = {}, settings: NodeSettings = {}) {
    const { name, programs = [] } = nodeAddonOf(readNodeModule(script, settings));
    const workload = { ...languageDefaults.node, node: name, program: name };
    this.cluster = startTestCluster({ nodes: 1, images: [{ image: 'program', workload }], programs, ...options });
    this.cluster.engine.record({
      reported: (_address, evidence) => {
        const { text, isMinor } = evidence.type === 'omission.found' ? evidence.omission : {};
        if (text !== undefined && !isMinor && !this.omissions.includes(text)) this.omissions.push(text);
      },
    });
  }

  create(kind: string, name: string, fields: object, apiVersion = 'v1'): void {
    this.cluster.create({ apiVersion, kind, metadata: { name, labels: { app: name } }, ...fields } as KubernetesObject);
  }

  /** Starts a pod that runs `node` with these arguments. Returns its name. */
  start(args: readonly string[], container: object = {}, spec: object = {}, name = `run-${++this.#count}`): string {
    const containers = [{ name: 'main', image: 'program', command: ['node', ...args], ...container }];
    this.create('Pod', name, { spec: { restartPolicy: 'Never', containers, ...spec } });
    return name;
  }

  finish(name: string, withinMs = 120_000): Ending {
    const endOf = () => this.cluster.get<Pod>('pods', name).status?.containerStatuses?.[0]?.state?.terminated;
    for (let ms = 0; ms < withinMs && endOf() === undefined; ms += 1000) this.cluster.engine.runFor(1000);
    return { code: endOf()?.exitCode, log: this.cluster.logs(name) };
  }

  run(args: readonly string[], container: object = {}, spec: object = {}): Ending {
    return this.finish(this.start(args, container, spec));
  }

  /** Runs a case of `programs/`, and returns its result. @throws Error with the log if it fails */
  resultOf(args: readonly string[], container: object = {}, spec: object = {}): unknown {
    const { code, log } = this.run(['main.mjs', ...args], container, spec);
    if (code !== 0) throw new Error(`it has ended with ${code}:\n${log.join('\n')}`);
    return JSON.parse(log.at(-1) ?? 'null');
  }

  release(): void {
    this.cluster.engine.release();
  }
}
