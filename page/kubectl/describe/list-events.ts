/** `kubectl events`: what happened, the latest last. */

import { booleanFlag, listFlag, numberFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { objectPrinter, outputFlags } from '../../../protocol/kubernetes/kubectl/printing/object-printer.ts';
import { TabWriter } from '../../../protocol/kubernetes/kubectl/printing/tab-writer.ts';
import { apiVersionOf } from '../../../protocol/kubernetes/resources.ts';
import { timeOf } from '../../../protocol/kubernetes/tables/age.ts';
import type { KubernetesEvent } from '../../../protocol/objects.ts';
import type { Invocation } from '../invocation.ts';
import { defineVerb } from '../verb.ts';
import { clusterReader } from './cluster-reader.ts';
import { eventAge } from './events.ts';
import { goText, sortBy } from './lines.ts';

const eventFlags = {
  ...outputFlags,
  watch: booleanFlag('w'),
  'all-namespaces': booleanFlag('A'),
  for: textFlag(),
  types: listFlag(),
  'no-headers': booleanFlag(),
  'chunk-size': numberFlag(500),
};

type Call = Invocation<typeof eventFlags>;

export const events = defineVerb({
  name: 'events',
  usage: '[-o FORMAT] [--for TYPE/NAME] [--watch] [--types=Normal,Warning]',
  summary: 'List events.',
  examples: ['kubectl events', 'kubectl events --for pod/web-0 --watch', 'kubectl events -A --types=Warning'],
  flags: eventFlags,
  completes: 'none',
  async run(call) {
    const { flags, namespace } = call;
    const types = flags.types.map((type) => type.toLowerCase());
    const isWanted = ({ type = '' }: KubernetesEvent) => types.length === 0 || types.includes(type.toLowerCase());
    const fieldSelector = await subjectSelector(call);
    if (types.some((type) => type !== 'normal' && type !== 'warning'))
      throw new CommandError('valid --types are Normal or Warning');
    const isEverywhere = flags['all-namespaces'];
    const path = isEverywhere ? '/api/v1/events' : `/api/v1/namespaces/${namespace}/events`;
    const print = eventPrinter(call);
    if (flags.watch) {
      for await (const { type, object } of call.client.watch(path, { query: { fieldSelector } }))
        if (type !== 'DELETED' && isWanted(object as KubernetesEvent)) print([object as KubernetesEvent]);
      return;
    }
    const reader = clusterReader(call.client, () => call.now(), flags['chunk-size']);
    const found = (await reader.list<KubernetesEvent>(path, { fieldSelector })).filter(isWanted);
    if (found.length > 0) print(sortBy(found, lastSeen));
    else call.warn(isEverywhere ? 'No events found.' : `No events found in ${namespace} namespace.`);
  },
});

function lastSeen({ series, lastTimestamp, eventTime }: KubernetesEvent): number {
  return timeOf(series?.lastObservedTime ?? lastTimestamp ?? eventTime) ?? Number.NEGATIVE_INFINITY;
}

/** Returns the field selector of `--for`. @throws CommandError */
async function subjectSelector(call: Call): Promise<string> {
  const subject = call.flags.for;
  if (subject === '') return '';
  const [type = '', name, ...more] = subject.split('/');
  if (name === undefined) throw new CommandError('--for must be in resource/name form');
  if (more.length > 0) throw new CommandError('arguments in resource/name form may not have more than one slash');
  const mapping = await call.discovery.find(call.client, type);
  const fields = { kind: mapping.kind, apiVersion: apiVersionOf(mapping), name };
  return Object.entries(fields)
    .map(([field, value]) => `involvedObject.${field}=${value}`)
    .join(',');
}

function eventPrinter(call: Call): (events: readonly KubernetesEvent[]) => void {
  const { flags } = call;
  const printObject = objectPrinter(call);
  if (printObject !== undefined) {
    return (found) => {
      const items = found.map((event) => ({ ...event, apiVersion: 'v1', kind: 'Event' }));
      call.write(printObject(flags.watch ? items[0]! : { apiVersion: 'v1', kind: 'EventList', metadata: {}, items }));
    };
  }
  const writer = new TabWriter((text) => call.write(text));
  const writeRow = (namespace: string, cells: readonly unknown[]) =>
    writer.write(`${[...(flags['all-namespaces'] ? [namespace] : []), ...cells].map(goText).join('\t')}\n`);
  if (!flags['no-headers']) writeRow('NAMESPACE', ['LAST SEEN', 'TYPE', 'REASON', 'OBJECT', 'MESSAGE']);
  return (found) => {
    for (const event of found) {
      const { kind, name } = event.involvedObject;
      const cells = [eventAge(event, call.now()), event.type, event.reason, `${kind}/${name}`, event.message?.trim()];
      writeRow(event.metadata.namespace ?? '', cells);
    }
    writer.flush();
  };
}
