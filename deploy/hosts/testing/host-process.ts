/** A program that only joins as a host. It prints each change as a line of JSON, and runs until it is killed. */

import { connect } from 'nats';
import { HostsError } from '../../nats/hosts-error.ts';
import { natsStore } from '../../nats/nats-store.ts';
import { Membership } from '../membership.ts';
import type { RoleRequest } from '../role-claims.ts';

const [url = '', host = '', roles = '', leaseMaxAgeMs = '1500'] = process.argv.slice(2);

const printEvent = (event: string, more: object = {}) =>
  process.stdout.write(`${JSON.stringify({ event, ...more })}\n`);

const connection = await connect({ servers: url, maxReconnectAttempts: -1, reconnectTimeWait: 50 });
try {
  const membership = await Membership.join(natsStore(connection), {
    cluster: 'c',
    host,
    code: { version: '1.0.0', fingerprint: 'aaaaaaaaaaaa' },
    initialCluster: {
      frame: {
        name: 'c',
        controlPlane: { etcd: 3, apiserver: 2, scheduler: 1, 'controller-manager': 1, dns: 2 },
        settings: {},
        images: [],
      },
      seed: 7,
      foundedAt: 0,
    },
    request: { roles: roles.split(',').map((component) => ({ component }) as RoleRequest) },
    leaseMaxAgeMs: Number(leaseMaxAgeMs),
  });
  await membership.startRenewing({
    uncertain: (why) => printEvent('unsure', { why }),
    confirmed: (gapMs) => printEvent('sure', { gapMs, isValid: membership.isCertainlyValid() }),
    lost: (error) => {
      printEvent('lost', { message: error.message, isValid: membership.isCertainlyValid() });
      process.exit(1);
    },
    changed: () => {},
  });
  printEvent('joined', { entry: membership.entry });
} catch (error) {
  if (!(error instanceof HostsError)) throw error;
  printEvent('refused', { code: error.code, message: error.message, fix: error.fix });
  process.exit(1);
}
