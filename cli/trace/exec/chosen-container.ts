/** Finds the container that the command line of `troupe trace exec` means. */

import { InputError } from '../../../protocol/text/input-error.ts';
import type { RecordedMoment, RunningContainer } from '../../../replay/exec/recorded-moment.ts';
import { UsageError } from '../../shared/arguments.ts';
import type { LogNames } from '../logs/log-names.ts';

/** The most pods that an error lists. */
const listedMax = 8;

export interface ContainerChoice {
  readonly path: string;
  /** The moment, as it was typed. */
  readonly at: string;
  /** A pod, or a workload or Service that has one pod at the moment. */
  readonly name: string;
  readonly container: string | undefined;
}

/** Without the name of a container it takes the pod's default one, as kubectl does. @throws UsageError, InputError */
export function chooseContainer(moment: RecordedMoment, names: LogNames, choice: ContainerChoice): RunningContainer {
  const { path, at, name } = choice;
  const all = [...moment.containers.values()];
  const members = new Set(names.find(name));
  const meant = all.filter(({ address }) => members.has(address));
  const [first] = meant;
  const podsOf = (containers: readonly RunningContainer[]) => {
    const pods = [...new Set(containers.map(({ address }) => names.podNameOf(address)))];
    return (
      pods.slice(0, listedMax).join(', ') + (pods.length > listedMax ? ` and ${pods.length - listedMax} more` : '')
    );
  };
  if (first === undefined) {
    const running = all.length === 0 ? 'none runs then' : `these run then: ${podsOf(all)}`;
    const fix = `choose another pod or time; ${running}. troupe trace logs shows when containers start and exit`;
    throw new InputError([{ file: path, what: `no container of "${name}" runs at ${at}`, fix }]);
  }
  if (meant.some(({ input }) => input.pause !== first.input.pause))
    throw new UsageError(`"${name}" has several pods at ${at}`, `name one of them: ${podsOf(meant)}`);
  const pod = names.podOf(first.address);
  const isNamed = name.endsWith(`${first.input.pod}/${first.input.config.name}`);
  const byDefault =
    pod?.metadata.annotations?.['kubectl.kubernetes.io/default-container'] ?? pod?.spec.containers[0]?.name;
  const wanted = choice.container ?? (isNamed ? undefined : byDefault) ?? first.input.config.name;
  const found = meant.find(({ input }) => input.config.name === wanted);
  if (found !== undefined) return found;
  const fix = `choose one that does with -c: ${meant.map(({ input }) => input.config.name).join(', ')}`;
  throw new InputError([{ file: path, what: `no container "${wanted}" runs in ${first.input.pod} at ${at}`, fix }]);
}
