/** Goal: a test in virtual time refuses webhooks that it would never call. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadWorkload, type UserWrite } from '../workload.ts';
import { buildController } from './go-controller.ts';

const folder = join(import.meta.dirname, '..', '..', '..', 'experiments', 'controller');
const workload = loadWorkload(join(folder, 'resize.yaml'), [join(folder, 'boxes.yaml')]);

test.each([
  [{ url: 'https://127.0.0.1:9443/convert' }, 'CustomResourceDefinition boxes.example.com has a webhook with a URL'],
  // The pods behind a Service are simulated, so it goes on to look for the program.
  [{ service: { namespace: 'default', name: 'boxes' } }, 'there is no such folder or file'],
])('a webhook at %j', (clientConfig, message) => {
  const [definition] = workload.first as [UserWrite & { verb: 'apply' }];
  const object = { ...definition.object, spec: { conversion: { webhook: { clientConfig } } } };
  const first = [{ ...definition, object }];
  expect(() => buildController({ program: 'nowhere', args: [], env: {} }, { ...workload, first })).toThrow(message);
});
