/** Defines the commands below `kubectl create`: each makes an object from its flags. */

import { withLastApplied } from '../../../protocol/kubernetes/kubectl/apply.ts';
import { booleanFlag, type FlagTable } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { failedTo, usageMessage } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import type { Invocation } from '../invocation.ts';
import { createObject, dryRunOf, printDone, validateFlag, writeFlags } from '../resources/write-objects.ts';
import { defineVerb, type Verb } from '../verb.ts';

/** The flags of each verb that makes objects. */
const makingFlags = { ...writeFlags, 'save-config': booleanFlag() };

const createFlags = { ...makingFlags, ...validateFlag };

/** A command that creates one object. */
export interface Creation<F extends FlagTable> {
  readonly name: string;
  readonly aliases?: readonly string[];
  readonly summary: string;
  readonly usage: string;
  readonly flags: F;
  /** What kubectl says before the API server's refusal: `failed to create deployment: `. */
  readonly failure?: string;
  /** Makes the object without its name and namespace. @throws CommandError */
  make(call: Invocation<F>, name: string): JsonFields | Promise<JsonFields>;
}

/** Turns a creation into a verb. */
export function creationVerb<F extends FlagTable>({ make, flags, failure, ...text }: Creation<F>): Verb {
  return defineVerb({
    ...text,
    flags: { ...createFlags, ...flags },
    completes: 'none',
    async run(call) {
      const name = nameOf(call);
      const made = await make(call as unknown as Invocation<F>, name);
      const metadata = { creationTimestamp: null, name, ...made.metadata };
      const options = failure === undefined ? {} : { failure };
      await createAndPrint(call as unknown as Invocation<typeof createFlags>, { ...made, metadata }, options);
    },
  });
}

/** Returns the name, which is the only argument before `--`. @throws CommandError */
export function nameOf(call: Invocation): string {
  const count = call.dashAt ?? call.args.length;
  if (count !== 1) throw usageMessage(`exactly one NAME is required, got ${count}`, call.path);
  return call.args[0]!;
}

/** What is said of a creation, and who is its field manager. */
interface CreationWords {
  readonly done?: string;
  readonly failure?: string;
  readonly manager?: string;
}

/** Creates an object, unless this is a dry run, and prints it. @throws CommandError */
export async function createAndPrint(
  call: Invocation<typeof makingFlags>,
  made: JsonFields,
  { done = 'created', failure, manager }: CreationWords = {},
): Promise<JsonFields> {
  const mapping = (await call.discovery.findKind(call.client, made.apiVersion, made.kind))!;
  const inNamespace = mapping.namespaced && call.hasNamespaceFlag;
  const named = inNamespace ? { ...made, metadata: { ...made.metadata, namespace: call.namespace } } : made;
  const object = call.flags['save-config'] ? (withLastApplied(named as KubernetesObject) as JsonFields) : named;
  const namespace = mapping.namespaced ? call.namespace : '';
  try {
    const isRehearsal = dryRunOf(call) === 'client';
    const answer = isRehearsal ? object : await createObject(call, { mapping, namespace, object }, manager);
    printDone(call, withEmptyDates(answer), done);
    return answer;
  } catch (error) {
    throw failure === undefined ? error : failedTo(failure, error);
  }
}

/** Returns an object as Go writes it: the templates in it have a date that is null. */
function withEmptyDates(object: JsonFields): JsonFields {
  const { spec } = object;
  const name = ['template', 'jobTemplate'].find((field) => spec?.[field] !== undefined);
  if (name === undefined) return object;
  const { metadata, ...template } = spec[name];
  const dated = withEmptyDates({ ...template, metadata: { creationTimestamp: null, ...metadata } });
  return { ...object, spec: { ...spec, [name]: dated } };
}

/** Splits `key=value` pairs, with an error for others. */
export function pairsOf(texts: readonly string[], explain: (text: string) => Error): Record<string, string> {
  return Object.fromEntries(
    texts.map((text) => {
      const equals = text.indexOf('=');
      if (equals < 1) throw explain(text);
      return [text.slice(0, equals), text.slice(equals + 1)];
    }),
  );
}
