/** `kubectl set`: changes the image, environment and resources of containers, and fields of pods and Services. */

import {
  booleanFlag,
  type FlagTable,
  type FlagValues,
  listFlag,
  repeatedFlag,
  textFlag,
} from '../../../protocol/kubernetes/kubectl/flags.ts';
import {
  CommandError,
  failedTo,
  SeveralErrors,
  throwErrors,
} from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import { splitPairs } from '../../../protocol/kubernetes/kubectl/resource-arguments.ts';
import { canonicalQuantity } from '../../../protocol/kubernetes/quantity.ts';
import { StarPattern } from '../../../protocol/star-pattern.ts';
import type { Invocation } from '../invocation.ts';
import { patchBetween, withContainers, withPodSpec } from '../resources/pod-specs.ts';
import { fileFlags, selectorFlag } from '../resources/resource-flags.ts';
import { type SelectedObject, selectObjects } from '../resources/select-objects.ts';
import { dryRunOf, patchObject, printDone, writeFlags } from '../resources/write-objects.ts';
import { defineVerb, type Verb } from '../verb.ts';

const commonFlags = { ...writeFlags, ...fileFlags, ...selectorFlag, all: booleanFlag(), local: booleanFlag() };

/** What a command of `set` does with each object. */
interface Setting<F extends FlagTable> {
  readonly name: string;
  readonly aliases?: readonly string[];
  readonly summary: string;
  readonly usage: string;
  readonly examples: readonly string[];
  readonly flags: F;
  /** What kubectl says before the API server's refusal. */
  readonly failure: string;
  /** What was done: `image updated`. */
  readonly done: string;
  /** Reads the arguments. Returns those that name objects, and what to do with each. @throws CommandError */
  prepare(call: Invocation<F & typeof commonFlags>): Promise<PreparedChange>;
}

interface PreparedChange {
  readonly args: readonly string[];
  /** Returns the object as it is to be; undefined if it was only printed. */
  readonly change: (one: SelectedObject) => JsonFields | undefined;
}

function settingVerb<F extends FlagTable>({ flags, failure, done, prepare, ...text }: Setting<F>): Verb {
  return defineVerb({
    ...text,
    flags: { ...commonFlags, ...flags },
    async run(call) {
      const { all, selector, filename, local } = call.flags as FlagValues<typeof commonFlags>;
      if (all && selector !== '') throw new CommandError('cannot set --all and --selector at the same time');
      const { args, change } = await prepare(call as unknown as Invocation<F & typeof commonFlags>);
      if (args.length === 0 && filename.length === 0)
        throw new CommandError('one or more resources must be specified as <resource> <name> or <resource>/<name>');
      const { objects, errors } = await selectObjects(call, { args, all, selectsAll: all, isLatest: !local });
      throwErrors(errors);
      await call.forEach(objects, async (one) => {
        const after = change(one);
        if (after === undefined) return;
        const patch = patchBetween(one.object, after);
        if (Object.keys(patch).length === 0) return;
        if (local || dryRunOf(call) === 'client') return printDone(call, after, done);
        try {
          printDone(call, await patchObject(call, one, 'strategic', patch, { manager: 'kubectl-set' }), done);
        } catch (error) {
          throw failedTo(failure, error);
        }
      });
    },
  });
}

const image = settingVerb({
  name: 'image',
  summary: 'Update the image of a pod template.',
  usage: '(-f FILENAME | TYPE NAME) CONTAINER_NAME_1=CONTAINER_IMAGE_1 ... CONTAINER_NAME_N=CONTAINER_IMAGE_N',
  examples: ['kubectl set image deployment/web web=nginx:1.27', "kubectl set image deployments --all '*=nginx:1.27'"],
  flags: {},
  failure: 'failed to patch image update to pod template: ',
  done: 'image updated',
  async prepare(call) {
    const { args, pairs } = splitPairs(call.args, 'image');
    const images = new Map(pairs.map((pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)]));
    if (images.size === 0) throw new CommandError('at least one image update is required');
    if (images.size > 1 && images.has('*'))
      throw new CommandError(
        'all containers are already specified by *, but saw more than one container_name=container_image pairs',
      );
    const change = ({ object }: SelectedObject) => {
      const found = new Set<string>();
      const after = withPodSpec(object, (spec) =>
        withContainers(spec, (container) => {
          const name = images.has('*') ? '*' : container.name;
          found.add(name);
          return images.has(name) ? { ...container, image: images.get(name) } : container;
        }),
      );
      const missing = [...images.keys()].filter((name) => !found.has(name));
      const errors = missing.map((name) => new CommandError(`error: unable to find container named "${name}"`));
      if (errors.length > 0) throw errors.length === 1 ? errors[0] : new SeveralErrors(errors);
      return after;
    };
    return { args, change };
  },
});

const env = settingVerb({
  name: 'env',
  summary: 'Update environment variables on a pod template.',
  usage: 'RESOURCE/NAME KEY_1=VAL_1 ... KEY_N=VAL_N',
  examples: ['kubectl set env deployment/web COLOUR=red', 'kubectl set env deployment/web --list'],
  flags: {
    containers: textFlag('c', '*'),
    env: repeatedFlag('e'),
    from: textFlag(),
    keys: listFlag(),
    list: booleanFlag(),
    overwrite: booleanFlag(undefined, true),
    prefix: textFlag(),
  },
  failure: 'failed to patch env update to pod template: ',
  done: 'env updated',
  async prepare(call) {
    const { args, pairs } = splitPairs(call.args, 'environment', true);
    const { containers, from, keys, list, prefix } = call.flags;
    if (keys.length > 0 && from === '')
      throw new CommandError('when specifying --keys, a configmap or secret must be provided with --from');
    const all = [...call.flags.env, ...pairs];
    const added = [...all.filter((one) => one.includes('=')).map(readVariable), ...(await variablesFrom(call, from))];
    const named = added.map((one) => ({ ...one, name: `${prefix}${one.name}` }));
    const removed = all.filter((one) => !one.includes('=')).map((one) => one.slice(0, -1));
    const pattern = new StarPattern(containers);
    const change = ({ object, name }: SelectedObject) => {
      const after = withPodSpec(object, (spec) =>
        withContainers(spec, (container) => {
          if (!pattern.test(container.name)) return container;
          const variables = changeVariables(container.env ?? [], named, removed);
          if (list) {
            call.print(`# ${object.kind} ${name}, container ${container.name}`);
            for (const one of variables) call.print(describeVariable(one));
          }
          return variables.length === 0 && container.env === undefined ? container : { ...container, env: variables };
        }),
      );
      return list ? undefined : after;
    };
    return { args, change };
  },
});

const envNameRule =
  "a valid environment variable name must consist of alphabetic characters, digits, '_', '-', or '.', and must not " +
  "start with a digit (e.g. 'my.env-name',  or 'MY_ENV.NAME',  or 'MyEnvName1', regex used for validation is " +
  "'[-._a-zA-Z][-._a-zA-Z0-9]*')";

function readVariable(text: string): JsonFields {
  const equals = text.indexOf('=');
  const name = text.slice(0, equals);
  if (!/^[-._a-zA-Z][-._a-zA-Z0-9]*$/.test(name))
    throw new CommandError(`${JSON.stringify(name)} is not a valid key name: ${envNameRule}`);
  return { name, value: text.slice(equals + 1) };
}

/** Returns a variable for each key of a ConfigMap or Secret. */
async function variablesFrom(
  call: Invocation<{ keys: ReturnType<typeof listFlag> }>,
  from: string,
): Promise<JsonFields[]> {
  if (from === '') return [];
  const { objects, errors } = await selectObjects(call, { args: [from] });
  throwErrors(errors);
  const { keys } = call.flags;
  return objects.flatMap(({ object, mapping, name }) => {
    const reference = { ConfigMap: 'configMapKeyRef', Secret: 'secretKeyRef' }[mapping.kind];
    if (reference === undefined) throw new CommandError('unsupported resource specified in --from');
    const chosen = Object.keys(object.data ?? {}).filter((key) => keys.length === 0 || keys.includes(key));
    return chosen.sort().map((key) => {
      const variable = key.replaceAll(/[^a-zA-Z0-9_]/g, '_').toUpperCase();
      if (variable !== key) call.warn(`Warning: key ${key} transferred to ${variable}`);
      return { name: variable, valueFrom: { [reference]: { key, name } } };
    });
  });
}

function changeVariables(before: readonly JsonFields[], added: readonly JsonFields[], removed: readonly string[]) {
  const changes = new Map(added.map((one) => [one.name, one]));
  const kept = before.filter(({ name }) => !removed.includes(name)).map((one) => changes.get(one.name) ?? one);
  const known = new Set(before.map(({ name }) => name));
  return [...kept, ...added.filter(({ name }) => !known.has(name))];
}

function describeVariable({ name, value = '', valueFrom }: JsonFields): string {
  if (valueFrom === undefined) return `${name}=${value}`;
  const { configMapKeyRef, secretKeyRef, fieldRef, resourceFieldRef } = valueFrom;
  const source = configMapKeyRef
    ? `configmap ${configMapKeyRef.name}, key ${configMapKeyRef.key}`
    : secretKeyRef
      ? `secret ${secretKeyRef.name}, key ${secretKeyRef.key}`
      : fieldRef
        ? `field path ${fieldRef.fieldPath}`
        : `resource field ${resourceFieldRef?.containerName ? `${resourceFieldRef.containerName}.` : ''}${resourceFieldRef?.resource}`;
  return `# ${name} from ${source}`;
}

const resources = settingVerb({
  name: 'resources',
  summary: 'Update resource requests/limits on objects with pod templates.',
  usage: '(-f FILENAME | TYPE NAME) ([--limits=LIMITS & --requests=REQUESTS]',
  examples: ['kubectl set resources deployment web --requests=cpu=100m,memory=64Mi --limits=memory=128Mi'],
  flags: { containers: textFlag('c', '*'), limits: textFlag(), requests: textFlag() },
  failure: 'failed to patch resources update to pod template ',
  done: 'resource requirements updated',
  async prepare(call) {
    const { containers, limits, requests } = call.flags;
    if (limits === '' && requests === '')
      throw new CommandError('you must specify an update to requests or limits (in the form of --requests/--limits)');
    const amounts = { limits: readAmounts(limits), requests: readAmounts(requests) };
    const change = ({ object }: SelectedObject) => {
      let isFound = false;
      const after = withPodSpec(object, (spec) =>
        withContainers(spec, (container) => {
          if (containers !== '*' && container.name !== containers) return container;
          isFound = true;
          const before = container.resources ?? {};
          const changed = {
            ...before,
            ...(limits !== '' && { limits: { ...before.limits, ...amounts.limits } }),
            ...(requests !== '' && { requests: { ...before.requests, ...amounts.requests } }),
          };
          return { ...container, resources: changed };
        }),
      );
      if (!isFound) throw new CommandError(`error: unable to find container named ${containers}`);
      return after;
    };
    return { args: call.args, change };
  },
});

function readAmounts(text: string): Record<string, string> {
  if (text === '') return {};
  return Object.fromEntries(
    text.split(',').map((pair) => {
      const [name = '', amount, ...more] = pair.split('=');
      if (amount === undefined || more.length > 0)
        throw new CommandError(`invalid argument syntax ${pair}, expected <resource>=<value>`);
      return [name, canonicalQuantity(amount)];
    }),
  );
}

const serviceAccount = settingVerb({
  name: 'serviceaccount',
  aliases: ['sa'],
  summary: 'Update the service account of a resource.',
  usage: '(-f FILENAME | TYPE NAME) SERVICE_ACCOUNT',
  examples: ['kubectl set serviceaccount deployment web robot'],
  flags: {},
  failure: 'failed to patch ServiceAccountName ',
  done: 'serviceaccount updated',
  async prepare(call) {
    const name = call.args.at(-1);
    if (name === undefined) throw new CommandError('serviceaccount is required');
    const change = ({ object }: SelectedObject) =>
      withPodSpec(object, (spec) => ({ ...spec, serviceAccountName: name, serviceAccount: name }));
    return { args: call.args.slice(0, -1), change };
  },
});

const selector = settingVerb({
  name: 'selector',
  summary: 'Set the selector on a resource.',
  usage: '(-f FILENAME | TYPE NAME) EXPRESSIONS',
  examples: ["kubectl set selector service web 'app=web,tier=front'"],
  flags: {},
  failure: '',
  done: 'selector updated',
  async prepare(call) {
    const last = call.args.at(-1);
    if (last === undefined) throw new CommandError('one selector is required');
    const labels = Object.fromEntries(last.split(',').map((pair) => pair.split('=')));
    const change = ({ object }: SelectedObject) => {
      if (object.kind !== 'Service') throw new CommandError('setting a selector is only supported for Services');
      return { ...object, spec: { ...object.spec, selector: labels } };
    };
    return { args: call.args.slice(0, -1), change };
  },
});

export const set: Verb = {
  name: 'set',
  summary: 'Set specific features on objects.',
  examples: ['kubectl set image deployment/web web=nginx:1.27'],
  verbs: [env, image, resources, selector, serviceAccount],
};
