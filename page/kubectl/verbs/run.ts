/** `kubectl run`: creates a pod, and talks with it if that is wanted. */

import {
  booleanFlag,
  durationFlag,
  repeatedFlag,
  required,
  textFlag,
} from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, usageMessage } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import { createAndPrint, pairsOf } from '../create/creation.ts';
import type { Invocation } from '../invocation.ts';
import { dryRunOf, validateFlag, writeFlags } from '../resources/write-objects.ts';
import { defineVerb } from '../verb.ts';
import { talkWithPod } from './run-attached.ts';

const runFlags = {
  ...writeFlags,
  ...validateFlag,
  annotations: repeatedFlag(),
  attach: booleanFlag(),
  command: booleanFlag(),
  env: repeatedFlag(),
  expose: booleanFlag(),
  image: required(textFlag()),
  'image-pull-policy': textFlag(),
  labels: textFlag('l'),
  overrides: textFlag(),
  'pod-running-timeout': durationFlag(60_000),
  port: textFlag(),
  privileged: booleanFlag(),
  quiet: booleanFlag('q'),
  restart: textFlag(undefined, '', { choices: ['Always', 'Never', 'OnFailure'] }),
  rm: booleanFlag(),
  'save-config': booleanFlag(),
  stdin: booleanFlag('i'),
  tty: booleanFlag('t'),
};

/** A call of `run`. */
type RunCall = Invocation<typeof runFlags>;

export const run = defineVerb({
  name: 'run',
  summary: 'Create and run a particular image in a pod.',
  usage:
    'NAME --image=image [--env="key=value"] [--port=port] [--overrides=inline-json] [--command] -- [COMMAND] [args...]',
  examples: ['kubectl run web --image=nginx --port=80', 'kubectl run -it --rm shell --image=busybox -- sh'],
  flags: runFlags,
  completes: 'none',
  async run(call) {
    checkFlags(call);
    const isAttached = call.flags.attach || (call.flags.stdin && !call.given.has('attach'));
    if (!isAttached && call.flags.rm) throw usageMessage('--rm should only be used for attached containers', call.path);
    if (isAttached && dryRunOf(call) !== 'none')
      throw usageMessage(
        "--dry-run=[server|client] can't be used with attached containers options (--attach, --stdin, or --tty)",
        call.path,
      );
    if (call.flags.expose) {
      await createAndPrint(call, makeService(call), { manager: 'kubectl-run' });
      // One of them is of kubectl's printer.
      if (call.flags.output === 'yaml') call.write('---\n---\n');
    }
    if (isAttached) await talkWithPod(call, makePod(call));
    else await createAndPrint(call, makePod(call), { manager: 'kubectl-run' });
  },
});

function checkFlags(call: RunCall): void {
  const { image, tty, stdin, expose, port, restart } = call.flags;
  if (call.args.length === 0 || call.dashAt === 0) throw usageMessage('NAME is required for run', call.path);
  if (image === '') throw new CommandError('--image is required');
  if (!/^[\w][\w.\-/:@]*$/.test(image))
    throw new CommandError(`Invalid image name ${JSON.stringify(image)}: invalid reference format`);
  if (tty && !stdin) throw usageMessage('-i/--stdin is required for containers with -t/--tty=true', call.path);
  if (expose && port === '') throw usageMessage('--port must be set when exposing a service', call.path);
  if (restart !== '' && !['Always', 'Never', 'OnFailure'].includes(restart))
    throw usageMessage(`invalid restart policy: ${restart}`, call.path);
}

function labelsOf({ flags, args }: RunCall): Record<string, string> {
  if (flags.labels === '') return { run: args[0]! };
  return pairsOf(flags.labels.split(','), (text) => new CommandError(`unexpected label spec: ${text}`));
}

function makePod(call: RunCall): JsonFields {
  const { annotations, command, env, image, port, privileged, restart, stdin, tty } = call.flags;
  const [name = '', ...args] = call.args;
  const explain = (text: string) => new CommandError(`invalid env: ${text}`);
  const policy = call.flags['image-pull-policy'];
  const container = {
    ...(args.length > 0 && { [command ? 'command' : 'args']: args }),
    ...(env.length > 0 && { env: Object.entries(pairsOf(env, explain)).map(([key, value]) => ({ name: key, value })) }),
    image,
    ...(policy !== '' && { imagePullPolicy: policy }),
    name,
    ...(port !== '' && { ports: [{ containerPort: Number(port) }] }),
    resources: {},
    ...(privileged && { securityContext: { privileged: true } }),
    ...(stdin && { stdin, stdinOnce: true }),
    ...(tty && { tty }),
  };
  const notes = pairsOf(annotations, (text) => new CommandError(`invalid annotation: ${text}`));
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      ...(annotations.length > 0 && { annotations: notes }),
      creationTimestamp: null,
      labels: labelsOf(call),
      name,
    },
    spec: {
      containers: [container],
      dnsPolicy: 'ClusterFirst',
      restartPolicy: restart || (stdin ? 'OnFailure' : 'Always'),
    },
    status: {},
  };
  return withOverrides(pod, call.flags.overrides);
}

function withOverrides(pod: JsonFields, overrides: string): JsonFields {
  if (overrides === '') return pod;
  try {
    return mergeFields(pod, JSON.parse(overrides));
  } catch (error) {
    throw new CommandError(`Invalid JSON Patch: ${(error as Error).message}`);
  }
}

function mergeFields(base: JsonFields, changes: JsonFields): JsonFields {
  const isMap = (value: unknown): value is JsonFields =>
    typeof value === 'object' && value !== null && !Array.isArray(value);
  const merged = Object.entries(changes).map(([name, value]) => [
    name,
    isMap(value) && isMap(base[name]) ? mergeFields(base[name], value) : value,
  ]);
  return { ...base, ...Object.fromEntries(merged) };
}

function makeService(call: RunCall): JsonFields {
  const port = Number(call.flags.port);
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { creationTimestamp: null, name: call.args[0] },
    spec: { ports: [{ port, protocol: 'TCP', targetPort: port }], selector: labelsOf(call) },
    status: { loadBalancer: {} },
  };
}
