/** `kubectl logs`: what containers have printed, and what they print from now on. */

import { quoted } from '../../../protocol/kubernetes/field-errors.ts';
import {
  booleanFlag,
  durationFlag,
  type FlagValues,
  numberFlag,
  textFlag,
} from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, throwErrors } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { timeOf } from '../../../protocol/kubernetes/tables/age.ts';
import type { Pod } from '../../../protocol/objects.ts';
import type { HttpResponse } from '../../../protocol/rest/http.ts';
import { textOf, textsOf } from '../api/rest-client.ts';
import type { Invocation } from '../invocation.ts';
import { selectorFlag } from '../resources/resource-flags.ts';
import { selectObjects } from '../resources/select-objects.ts';
import { defineVerb } from '../verb.ts';
import { containersOf, defaultContainer } from './pod-containers.ts';
import { findPods } from './workload-pods.ts';

const logFlags = {
  ...selectorFlag,
  'all-pods': booleanFlag(),
  'all-containers': booleanFlag(),
  follow: booleanFlag('f'),
  timestamps: booleanFlag(),
  'limit-bytes': numberFlag(),
  previous: booleanFlag('p'),
  tail: numberFlag(-1),
  'ignore-errors': booleanFlag(),
  'since-time': textFlag(),
  since: durationFlag(),
  container: textFlag('c'),
  'pod-running-timeout': durationFlag(20_000),
  'max-log-requests': numberFlag(5),
  prefix: booleanFlag(),
};

type Call = Invocation<typeof logFlags>;

/** How many lines are shown of each of several pods. */
const selectedTail = 10;

const usage = '[-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]';

export const logs = defineVerb({
  name: 'logs',
  usage,
  summary: 'Print the logs for a container in a pod.',
  examples: [
    'kubectl logs web-0',
    'kubectl logs -f deploy/web',
    'kubectl logs -l app=web --all-containers --tail=20',
    'kubectl logs -p -c web web-0',
  ],
  flags: logFlags,
  completes: 'pods',
  async run(call) {
    const flags = checkFlags(call);
    const sources = (await podsOf(call)).flatMap((pod) => sourcesOf(call, pod));
    const { follow, 'max-log-requests': max } = flags;
    if (follow && sources.length > max)
      throw new CommandError(
        `you are attempting to follow ${sources.length} log streams, but maximum allowed concurrency is ${max}, use --max-log-requests to increase the limit`,
      );
    if (follow) await Promise.all(sources.map((source) => copyLog(call, source)));
    else for (const source of sources) await copyLog(call, source);
  },
});

/** @throws CommandError in the words of kubectl */
function checkFlags({ flags, args, path, given }: Call): FlagValues<typeof logFlags> {
  const see = `\nSee '${path} -h' for help and examples`;
  if (args.length > 2 || (args.length === 0 && flags.selector === ''))
    throw new CommandError(
      `expected 'logs ${usage}'.\nPOD or TYPE/NAME is a required argument for the logs command${see}`,
    );
  if (args.length === 1 && flags.selector !== '')
    throw new CommandError(`only a selector (-l) or a POD name is allowed${see}`);
  const container = args[1] ?? flags.container;
  if (flags['since-time'] !== '' && flags.since !== 0)
    throw new CommandError('at most one of `sinceTime` or `sinceSeconds` may be specified');
  if (flags['since-time'] !== '' && timeOf(flags['since-time']) === undefined) {
    const time = quoted(flags['since-time']);
    throw new CommandError(`parsing time ${time} as "2006-01-02T15:04:05Z07:00": cannot parse ${time} as "2006"`);
  }
  if (flags['all-containers'] && container !== '')
    throw new CommandError(`--all-containers=true should not be specified with container name ${container}`);
  if (given.has('container') && args.length === 2)
    throw new CommandError('only one of -c or an inline [CONTAINER] arg is allowed');
  if (flags['limit-bytes'] < 0) throw new CommandError('--limit-bytes must be greater than 0');
  if (flags.since < 0) throw new CommandError('--since must be greater than 0');
  if (flags.tail < -1) throw new CommandError('--tail must be greater than or equal to -1');
  return flags;
}

async function podsOf(call: Call): Promise<Pod[]> {
  const { args, flags, namespace } = call;
  if (flags.selector !== '') {
    const { objects, errors } = await selectObjects(call, { args: ['pods'] });
    throwErrors(errors);
    if (objects.length === 0) call.warn(`No resources found in ${namespace} namespace.`);
    return objects.map(({ object }) => object as Pod);
  }
  const pods = await findPods(call, args[0]!, 'logs', flags['pod-running-timeout']).catch((error: Error) => {
    throw isNotFound(error)
      ? new CommandError(`error from server (NotFound): ${error.message} in namespace "${namespace}"`)
      : error;
  });
  if (flags['all-pods'] || pods.length === 1) return pods;
  call.warn(`Found ${pods.length} pods, using pod/${pods[0]!.metadata.name}`);
  return pods.slice(0, 1);
}

function isNotFound(error: Error): boolean {
  return 'reason' in error && error.reason === 'NotFound';
}

/** The log of one container. */
interface LogSource {
  readonly pod: Pod;
  readonly container: string;
}

function sourcesOf(call: Call, pod: Pod): LogSource[] {
  const { args, flags } = call;
  if (flags['all-containers']) return containersOf(pod).map(({ name }) => ({ pod, container: name }));
  const warn = (line: string) => (flags['all-pods'] ? undefined : call.warn(line));
  const container = args[1] || flags.container || defaultContainer(pod, warn).name;
  if (!containersOf(pod).some(({ name }) => name === container))
    throw new CommandError(`container ${container} is not valid for pod ${pod.metadata.name}`);
  return [{ pod, container }];
}

async function copyLog(call: Call, { pod, container }: LogSource): Promise<void> {
  const { flags, given } = call;
  const { name, namespace } = pod.metadata;
  const tail = flags.selector !== '' && !given.has('tail') ? selectedTail : flags.tail;
  const query = {
    container,
    follow: flags.follow || undefined,
    previous: flags.previous || undefined,
    timestamps: flags.timestamps || undefined,
    tailLines: tail < 0 ? undefined : tail,
    limitBytes: flags['limit-bytes'] || undefined,
    sinceSeconds: flags.since === 0 ? undefined : Math.round(flags.since / 1000),
    sinceTime: flags['since-time'],
  };
  const prefix = flags.prefix || flags['all-pods'] ? `[pod/${name}/${container}] ` : '';
  try {
    const response = await call.client.respond('GET', `/api/v1/namespaces/${namespace}/pods/${name}/log`, { query });
    for await (const lines of linesOf(response)) call.write(lines.map((line) => prefix + line).join(''));
  } catch (error) {
    if (!flags['ignore-errors'] || call.signal.aborted) throw error;
    call.print(`error: ${(error as Error).message}`);
  }
}

/** Returns the lines of a log as they arrive, with their line breaks. The last one may lack it. */
async function* linesOf(response: HttpResponse): AsyncGenerator<string[], undefined> {
  const { body } = response;
  const isStream = typeof body !== 'string' && !(body instanceof Uint8Array);
  let rest = '';
  for await (const part of isStream ? textsOf(body) : [await textOf(response)]) {
    const lines = (rest + part).split(/(?<=\n)/);
    rest = lines.at(-1)?.endsWith('\n') ? '' : (lines.pop() ?? '');
    if (lines.length > 0) yield lines;
  }
  if (rest !== '') yield [rest];
}
