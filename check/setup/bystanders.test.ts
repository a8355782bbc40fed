/** A pod that lacks the named target port of a Service gets none of its requests, and is not blamed for them. */

import { expect, test } from 'vitest';
import { bedOf } from '../testing/made-up-losses.ts';
import { ingressTo, learntShopOf } from '../testing/small-shop.ts';

const http = { name: 'http', port: 80, targetPort: 'http' };

/** The Service web selects the pods of web, and those of archiver, which have a port of this name. */
function bedWith(portName: string, service: object) {
  const set = (name: string) => ({ 'spec.template.metadata.labels.all': 'yes', 'container.ports.0.name': name });
  const web = { name: 'web', set: set('http'), service: { selector: { all: 'yes' }, ports: [http], ...service } };
  return bedOf(learntShopOf([{ name: 'archiver', set: set(portName) }, web], [ingressTo('web')]));
}

const withPort = (name: string) => ({ ports: [http, { name, port: 90, targetPort: name }] });

test.each([
  ['other', {}, ['web']],
  ['metrics', withPort('metrics'), ['web']],
  ['grpc', withPort('grpc'), ['web']],
  ['http', {}, ['archiver', 'web']],
  ['other', { ports: [{ port: 80, targetPort: 8080 }] }, ['archiver', 'web']],
  ['other', { clusterIP: 'None' }, ['archiver', 'web']],
])('beside the port %s, a Service with %j sends clients to %j', (portName, service, workloads) => {
  expect(bedWith(portName, service).checked.flows[0]).toMatchObject({ service: 'web', workloads });
});

test('in the runs, such a pod does not count as an address of the Service', () => {
  const marked = bedWith('other', {}).objects.filter(({ object }) => JSON.stringify(object).includes('serves/web'));
  expect(marked.map(({ object }) => `${object.kind} ${object.metadata.name}`)).toEqual([
    'Service web',
    'Deployment web',
  ]);
});
