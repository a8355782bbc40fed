/** Runs the machine's own programs in the pods of a test cluster. */

import type { Evidence } from '../../protocol/evidence.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { linuxAddonOf, readLinuxModule } from '../../runtimes/linux/modules.ts';
import { defaultsOf } from '../../runtimes/modules/addon-module.ts';
import { startTestCluster, type TestCluster, type TestClusterOptions } from '../test-cluster.ts';

/** How a container has ended. */
export interface Ending {
  readonly code: number | undefined;
  readonly reason: string | undefined;
  readonly log: readonly string[];
}

/** A cluster in which the image `machine` has the programs of a source. */
export class LinuxPods implements Disposable {
  readonly cluster: TestCluster;
  /** What the containers have named as not simulated, apart from what is minor, and how they have crashed. */
  readonly omissions: string[] = [];
  readonly crashes: string[] = [];
  #count = 0;

  constructor(options: TestClusterOptions = {}, source = '/') {
    const module = readLinuxModule(source, 'machine');
    const { name, programs = [] } = linuxAddonOf(module);
    const workload = { ...defaultsOf('linux', module), linux: name, program: name };
    this.cluster = startTestCluster({ nodes: 1, images: [{ image: 'machine', workload }], programs, ...options });
    this.cluster.engine.record({ reported: (_address, evidence) => this.#note(evidence) });
  }

  #note(evidence: Evidence): void {
    if (evidence.type === 'program.panicked') this.crashes.push(evidence.text);
    if (evidence.type !== 'omission.found') return;
    const { text, isMinor } = evidence.omission;
    if (text !== undefined && !isMinor && !this.omissions.includes(text)) this.omissions.push(text);
  }

  create(kind: string, name: string, fields: object, apiVersion = 'v1'): void {
    this.cluster.create({ apiVersion, kind, metadata: { name, labels: { app: name } }, ...fields } as KubernetesObject);
  }

  /** Starts a pod that runs a script of bash, unless its container has another command. Returns its name. */
  start(script: string, container: object = {}, spec: object = {}, name = `run-${++this.#count}`): string {
    // The kubelet takes `$$` for one dollar sign.
    const containers = [
      { name: 'main', image: 'machine', command: ['bash', '-c', script.replaceAll('$', '$$$$')], ...container },
    ];
    this.create('Pod', name, { spec: { restartPolicy: 'Never', containers, ...spec } });
    return name;
  }

  statusOf(name: string) {
    return this.cluster.get<Pod>('pods', name).status?.containerStatuses?.[0];
  }

  finish(name: string, withinMs = 120_000): Ending {
    const endOf = () => this.statusOf(name)?.state?.terminated;
    for (let ms = 0; ms < withinMs && endOf() === undefined; ms += 1000) this.cluster.engine.runFor(1000);
    return { code: endOf()?.exitCode, reason: endOf()?.reason, log: this.cluster.logs(name) };
  }

  run(script: string, container: object = {}, spec: object = {}): Ending {
    return this.finish(this.start(script, container, spec));
  }

  [Symbol.dispose](): void {
    this.cluster.engine.release();
  }
}
