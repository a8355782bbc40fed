/** Names the objects that another version has stored, and that this one would refuse. */

import { setTimeout } from 'node:timers/promises';
import type { ClusterClient } from '../../gateway/cluster/cluster-client.ts';
import { formatFieldErrors } from '../../protocol/kubernetes/field-errors.ts';
import { strategyOf } from '../../protocol/kubernetes/kinds/registry.ts';
import { extensionKinds, groupResource, storedKinds } from '../../protocol/kubernetes/resources.ts';
import { storedErrors } from '../../protocol/kubernetes/validation/ratcheting.ts';
import type { Message } from '../../protocol/message.ts';
import type { KubernetesObject, Status } from '../../protocol/objects.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';

/** The most objects of one resource that get a warning each. */
const namedMax = 10;
/** The objects of one request, as for kubectl. The cluster runs between two requests. */
const pageSize = 500;
/** ms until an API server that does not answer is asked again. */
const retryMs = 200;

/** How the objects are read, and until when. */
interface ObjectSource {
  readonly link: ClusterClient;
  readonly apiserver: string;
  readonly isOver: () => boolean;
}

/** Validates all objects of the built-in kinds, and warns of the invalid ones. Waits until the API servers answer. */
export async function warnOfInvalidObjects(source: ObjectSource, warn: (line: string) => void): Promise<void> {
  const kinds = [...storedKinds, ...extensionKinds].filter(({ verbs, storedAs }) => !verbs && !storedAs);
  const resources = new Set(kinds.map(groupResource));
  const found = await Promise.all([...resources].map((resource) => findInvalid(source, resource)));
  for (const line of found.flat()) warn(line);
}

async function findInvalid(source: ObjectSource, resource: string): Promise<string[]> {
  const { applyDefaults, validateUpdate } = strategyOf(resource);
  const lines: string[] = [];
  let count = 0;
  for await (const object of objectsOf(source, resource)) {
    const errors = storedErrors(applyDefaults(object), validateUpdate);
    if (errors.length === 0 || ++count > namedMax) continue;
    const { name, namespace } = object.metadata;
    const target = `${shellQuote(`${resource}/${name}`)}${namespace === undefined ? '' : ` -n ${namespace}`}`;
    // An expression that no longer compiles fails, and most policies and webhooks then deny the request.
    const effect = resource.endsWith('.admissionregistration.k8s.io')
      ? 'may deny the requests that it matches'
      : 'stays in effect';
    lines.push(
      `${target} was stored by another version and is no longer valid, but ${effect}: ${formatFieldErrors(errors)}\n    fix: kubectl edit ${target}, or kubectl delete ${target}`,
    );
  }
  return count > namedMax ? [...lines, `${count - namedMax} more ${resource} are no longer valid`] : lines;
}

async function* objectsOf(
  { link, apiserver, isOver }: ObjectSource,
  resource: string,
): AsyncGenerator<KubernetesObject> {
  let next = '';
  while (!isOver()) {
    const body = { resource, limit: pageSize, ...(next !== '' && { continue: next }) };
    const reply = await link.request<Message>(apiserver, 'object.list', body);
    if (reply.type !== 'request.succeeded') {
      const { code = 503, message } = (reply.body as { status?: Status }).status ?? {};
      // The revision of the first page was compacted meanwhile.
      if (code === 410) next = '';
      else if (code !== 429 && code < 500) throw new Error(`${resource}: ${message}`);
      await setTimeout(retryMs, undefined, { ref: false });
      continue;
    }
    const { items, metadata } = (reply.body as { object: ObjectPage }).object;
    yield* items;
    next = metadata.continue ?? '';
    if (next === '') return;
  }
}

interface ObjectPage {
  readonly items: readonly KubernetesObject[];
  readonly metadata: { readonly continue?: string };
}
