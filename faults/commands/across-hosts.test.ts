/** Every fault and option in a cluster of several hosts, in virtual time: it has its effect, or it is refused. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { readAddonModule } from '../../cluster/addons/load-addons.ts';
import { type ClusterPart, externalMachine } from '../../cluster/cluster-part.ts';
import { type ClusterSpec, nodesOf } from '../../cluster/cluster-spec.ts';
import { JoinedHosts } from '../../cluster/testing/joined-hosts.ts';
import type { ExternalActor } from '../../engine/external-actor.ts';
import type { ObjectCreate, ObjectList } from '../../protocol/messages/api.ts';
import { ClientFaults } from '../client-faults.ts';
import type { ClusterInventory } from '../cluster-inventory.ts';
import { messageFields, optionName } from '../fault-definition.ts';
import { type FaultKind, faultCatalog, faultKinds } from '../kinds/fault-catalog.ts';
import { makeInventory } from '../make-inventory.ts';
import { TestTime } from '../testing/test-time.ts';
import { acrossHosts } from './across-hosts.ts';
import { readFaultWords } from './fault-arguments.ts';
import { askAllHosts, type FaultClient, prepareCommand } from './fault-client.ts';
import type { FaultAnswer } from './fault-requests.ts';
import { HostFaults } from './host-faults.ts';
import { SharedCounters } from './shared-counters.ts';

const spec: ClusterSpec = {
  name: 'c',
  nodes: [],
  controlPlane: { etcd: 1, apiserver: 1, scheduler: 1, 'controller-manager': 1, dns: 1 },
  settings: {},
  images: [{ image: 'in-go', workload: { go: 'example.com/in-go' } }],
  addons: [readAddonModule(join(import.meta.dirname, '../../cluster/testing/jamming-addon.ts'))],
};
const masters = { etcd: [0], apiserver: [0], scheduler: [0], 'controller-manager': [0], dns: [0] };
const nodes = nodesOf([{ count: 2, zones: ['east', 'west'], gpus: '2xh100' }]);
const parts: ClusterPart[] = [
  { host: 'a', masters, nodes: [] },
  { host: 'b', masters: {}, nodes },
];

/** Two hosts with a pod on node-1, and a client on each host and on node-1. */
class TwoHosts {
  readonly joined = new JoinedHosts({ ...spec, settings: { 'gpu-driver': { type: 'dra' } } });
  readonly clients: ExternalActor[] = [];
  readonly gateways = parts.map(() => new ClientFaults(() => 1));
  readonly warnings: string[] = [];
  inventory: ClusterInventory = makeInventory(spec, parts);
  /** The host that answers no other. */
  silentHost = '';
  readonly #faults: HostFaults[];
  readonly #client: FaultClient = {
    cluster: 'c',
    hostNames: async () => parts.map(({ host }) => host),
    request: async (host, request) =>
      host === this.silentHost ? undefined : this.#faults.find((one) => one.host === host)?.answer(request),
  };

  constructor() {
    this.#faults = parts.map((part, i) => {
      const { engine, cluster } = this.joined.start(part);
      this.clients.push(
        engine.addExternalActor(cluster.hostActorAddress('gateway'), undefined, { machine: externalMachine }),
      );
      if (part.host === 'b')
        this.clients.push(engine.addExternalActor('c.node.node-1.client', undefined, { machine: 'node-1' }));
      const { host } = part;
      const warn = (line: string) => void this.warnings.push(line);
      return new HostFaults({
        engine,
        host,
        inventory: () => this.inventory,
        time: new TestTime(),
        acrossHosts: acrossHosts(host, new SharedCounters({ engine, host, request: this.#client.request, warn })),
        clientFaults: this.gateways[i] as ClientFaults,
      });
    });
    this.joined.runFor(5_000);
    this.createPod('web');
    this.joined.runUntil(() => this.hasContainerOf('web'), 30_000);
  }

  createPod(name: string): void {
    const command = ['sh', '-c', 'echo text > /data/data; exec nginx'];
    const containers = [
      { name, image: 'nginx', command, volumeMounts: [{ name: 'data', mountPath: '/data' }] },
      { name: 'in-go', image: 'in-go', command: ['sleep', '1000'] },
    ];
    const podSpec = { nodeName: 'node-1', containers, volumes: [{ name: 'data', emptyDir: {} }] };
    const object = { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: podSpec };
    this.clients[0]?.request<ObjectCreate>('c.master.apiserver', 'object.create', {
      resource: 'pods',
      namespace: 'default',
      object,
    });
  }

  hasContainerOf(pod: string): boolean {
    return this.joined.hosts.some(({ engine }) => engine.actors(`c.node.*.pod.*.container.${pod}`).length > 0);
  }

  /** Lets each client send some requests. Returns the types of the replies. */
  async listSecrets(times: number): Promise<string[]> {
    for (const client of this.clients) {
      client.takeReceived();
      for (let i = 0; i < times; i++)
        client.request<ObjectList>('c.master.apiserver', 'object.list', { resource: 'secrets' });
    }
    for (let ms = 0; ms < 50; ms++) {
      // The hosts ask each other for turns.
      await new Promise((resolve) => process.nextTick(resolve));
      this.joined.runFor(1);
    }
    return this.clients.flatMap((client) => client.takeReceived().map(({ type }) => type));
  }

  /** Passes a write of kubectl through the faults of a host's gateway. Returns what happens to it. */
  async write(host: number): Promise<string> {
    const gateway = this.gateways[host] as ClientFaults;
    const client = { user: 'admin', userAgent: 'kubectl/v1' };
    const write = { verb: 'create', resource: 'pods', namespace: 'default', name: 'a', subresource: '' } as const;
    if ((await gateway.refusalOf(client, write, async () => true)) !== undefined) return 'refused';
    const { held, error } = await gateway.noteWrite(client, write);
    return held !== undefined ? 'held' : error !== undefined ? 'failed' : 'done';
  }

  ask(request: object): FaultAnswer[] {
    return this.#faults.map((faults) => faults.answer(request));
  }

  async inject(line: string): Promise<readonly FaultAnswer[]> {
    const words = line.split(' ').map((word) => word.replaceAll('_', ' '));
    const command = await prepareCommand(this.#client, readFaultWords(words));
    return (await askAllHosts(this.#client, { do: 'fault', command })).answers;
  }

  /** Heals all faults. Returns how much they have affected. */
  heal(): number {
    const healed = this.ask({ do: 'heal', all: true }).flatMap((answer) =>
      answer.did === 'heal' ? answer.healed : [],
    );
    this.joined.runFor(50);
    return healed.reduce((sum, { touched }) => sum + touched, 0);
  }
}

/** The arguments to try for each fault; `!` marks those that are refused, `?` those with a caveat. Faults that end processes come last. */
const tried: Readonly<Record<FaultKind, readonly string[]>> = {
  reset: ['node-1 master-0'],
  cut: ['node-1 master-0', 'node-1 --one-way', 'east host/a'],
  forget: ['node-1 master-0'],
  slow: ['node-1 --by 10ms', '--to master.apiserver.0 --message object.list --resource secrets --by 10ms'],
  hold: ['--from node.node-1.> --skip 1', 'node-1 --skip 1'],
  lose: ['--share 50%', '--from node.node-1.> --count 1', '--count 1', '--from node.*.client --count 1'],
  corrupt: ['node-1 master-0', '--from node.node-1.> --to master.apiserver.0 --count 1'],
  duplicate: ['node-1 --after 1ms'],
  reorder: ['node-1 --by 5ms'],
  throttle: ['?node-1 --rate 1Mi/s', '--from node.node-1.> --rate 1Mi/s'],
  refuse: ['--error 429 --retry-after 2s', '--error 503 --count 1'],
  flushRoutes: ['node-1'],
  freeze: ['kubectl --resource pods --revision 1 --skip'],
  withhold: ['kubectl --write create_pods/a'],
  failWrite: ['kubectl --write create_pods/a --error 409 --done'],
  lag: ['master.apiserver.0 --by 1s'],
  skew: ['node-1 --ahead 1s --drift 100ppm', 'node-1 --behind 1s'],
  disk: ['node-1 --fsync 5ms --failure broken --tears-writes', 'node-1 --full'],
  fill: ['node-2 --left 50%', 'pod/web'],
  pause: ['host/b'],
  breakGpu: ['node-1 --device gpu-1 --evicts'],
  hang: ['pod/web --container web'],
  interleave: ['pod/web --by 10ms'],
  splitReads: ['pod/web'],
  shrinkBuffers: ['pod/web'],
  leak: ['pod/web --rate 1Mi/s'],
  failProbes: ['pod/web --match /'],
  registry: ['unavailable'],
  soldOut: ['east'],
  failCloud: ['--share 50% --failure broken', '--silent'],
  slowCloud: ['--by 1s'],
  inject: ['node-1 --fault jam --with level=2'],
  expire: [
    '?master.scheduler.0',
    '!node-1',
    '!node.node-1.kubelet',
    '!master-0 --certificate apiserver-kubelet-client',
  ],
  renew: ['master-0 --certificate scheduler.conf', '?master-0', '!*'],
  decay: ['master.etcd.0', 'pod/web --damage truncate --file data'],
  outage: ['west'],
  crash: ['pod/web --after-file-calls 1', 'node-2', 'node.node-1.kubelet --silent --lose-unsynced'],
  restart: ['node-2'],
  shutdown: ['node-2'],
};

describe('on several hosts', () => {
  let hosts: TwoHosts;
  beforeAll(() => {
    hosts = new TwoHosts();
  });

  test('every option of every fault is tried', () => {
    const optionsIn = (lines: readonly string[]) => lines.join(' ').match(/(?<=--)[a-z-]+/g) ?? [];
    for (const kind of faultKinds)
      expect(optionsIn(tried[kind])).toEqual(
        expect.arrayContaining(Object.keys(faultCatalog[kind].parameters).map(optionName)),
      );
    expect(optionsIn(Object.values(tried).flat())).toEqual(expect.arrayContaining([...messageFields, 'from', 'to']));
  });

  test('what is refused or different is in the table of the reference', () => {
    const page = readFileSync(join(import.meta.dirname, '../../docs/reference/hosts.md'), 'utf8');
    const listed = [...page.matchAll(/^\| `troupe fault [^|]*/gm)].flatMap(
      ([cell]) => cell.match(/(?<=`troupe fault )[a-z-]+/g) ?? [],
    );
    const limited = faultKinds.filter((kind) => tried[kind].some((words) => /^[!?]/.test(words)));
    expect(listed.sort()).toEqual(limited.map(optionName).sort());
  });

  test.each([
    ['--count 1', 1],
    ['--skip 2 --count 3', 3],
    ['--skip 4', 8],
    ['--count 20', 12],
  ])('%s holds for the requests of all hosts together', async (options, count) => {
    await hosts.inject(`refuse --resource secrets --error 503 ${options}`);
    const replies = [...(await hosts.listSecrets(2)), ...(await hosts.listSecrets(2))].sort();
    expect(hosts.heal()).toBe(count);
    expect(replies).toEqual([...Array(count).fill('request.refused'), ...Array(12 - count).fill('request.succeeded')]);
  });

  test('two counted faults count each message once, and one that waits keeps the order of its link', async () => {
    await hosts.inject('refuse --resource secrets --error 503 --skip 5 --count 1');
    await hosts.inject('refuse --resource secrets --error 429 --skip 4 --count 1');
    expect((await hosts.listSecrets(2)).filter((type) => type === 'request.refused')).toHaveLength(2);
    hosts.heal();
    await hosts.inject('lose --message first.sent --skip 9');
    const [receiver, sender] = hosts.clients as [ExternalActor, ExternalActor];
    for (const type of ['first.sent', 'second.sent']) sender.send(receiver.address, type, {});
    expect((await hosts.listSecrets(0)).filter((type) => type.endsWith('.sent'))).toEqual([
      'first.sent',
      'second.sent',
    ]);
    hosts.heal();
  });

  test.each(['--resource secrets --count 2', '--to master.apiserver.0 --from node.*.client'])(
    'lose %s also hits slow messages',
    async (options) => {
      await hosts.inject('slow --resource secrets --by 5ms');
      await hosts.inject(`lose ${options}`);
      expect(await hosts.listSecrets(2)).toHaveLength(4);
      hosts.heal();
    },
  );

  test('when the host that counts is lost, the others let all messages pass, and say so', async () => {
    await hosts.inject('refuse --from node.*.client --error 503 --count 1');
    hosts.silentHost = 'a';
    expect(await hosts.listSecrets(1)).toEqual(Array(3).fill('request.succeeded'));
    hosts.silentHost = '';
    expect(hosts.warnings.splice(0)).toEqual([expect.stringContaining('host a, which counts for it')]);
    hosts.heal();
  });

  test.each([
    ['fail-write kubectl --write create_pods/a_#2 --error 409', 'refused'],
    ['fail-write kubectl --write create_pods/a_#2 --error 409 --done', 'failed'],
    ['withhold kubectl --write create_pods/a_#2', 'held'],
  ])('%s counts the writes through all gateways', async (line, outcome) => {
    await hosts.inject(line);
    const outcomes = [await hosts.write(0), await hosts.write(1), await hosts.write(0), await hosts.write(1)];
    expect([outcomes, hosts.heal()]).toEqual([['done', outcome, 'done', 'done'], 1]);
  });

  test('a fault of a pod reaches the API server on another host, and nobody else', async () => {
    const [container = ''] = hosts.joined.hosts.flatMap(({ engine }) => engine.actors('c.node.*.pod.*.container.web'));
    const inPod = hosts.joined.hosts[1]?.engine.addExternalActor(`${container}.client`, undefined, {
      machine: 'node-1',
    });
    const answers = await hosts.inject('fail-write pod/web --container web --write create_secrets/* --error 500');
    expect(answers).toMatchObject([{ met: [] }, { met: [container] }]);
    const replies = [hosts.clients[2], inPod, inPod].map((client, i) => {
      const object = { apiVersion: 'v1', kind: 'Secret', metadata: { name: `secret-${i}` } };
      client?.request<ObjectCreate>('c.master.apiserver', 'object.create', {
        resource: 'secrets',
        namespace: 'default',
        object,
      });
      hosts.joined.runFor(100);
      return client?.takeReceived().at(-1)?.type;
    });
    expect([replies, hosts.heal()]).toEqual([['request.succeeded', 'request.refused', 'request.succeeded'], 1]);
  });

  test('a node without routes gets nothing from other hosts', async () => {
    const [sender, , receiver] = hosts.clients as [ExternalActor, ExternalActor, ExternalActor];
    await hosts.inject('flush-routes node-1');
    sender.send(receiver.address, 'first.sent', {});
    expect(await hosts.listSecrets(0)).toEqual([]);
    hosts.heal();
    sender.send(receiver.address, 'second.sent', {});
    expect(await hosts.listSecrets(0)).toEqual(['second.sent']);
  });

  test('--count with one sender needs no other host', async () => {
    const [answer] = await hosts.inject('refuse --from host.b.gateway --resource secrets --error 503 --count 1');
    expect(answer).toMatchObject({ words: 'refuse the first request for secrets from host.b.gateway with 503' });
    expect((await hosts.listSecrets(2)).sort()).toEqual(['request.refused', ...Array(5).fill('request.succeeded')]);
    hosts.heal();
  });

  // Regression: only messages of a process's root were recognized on other hosts, so watches went on.
  test.each([
    'cut master.apiserver.0 node.node-1.kubelet --one-way',
    'cut master-0 node.*.kubelet --one-way',
    'forget node.node-1.> master-0',
  ])('after %s, no event of a watch reaches the kubelet', async (line) => {
    const received: string[] = [];
    const stop = hosts.joined.hosts[1]?.engine.record({
      delivered: ({ from }, receiver) =>
        void (from.includes('.master.') && receiver.includes('node-1.kubelet') && received.push(receiver)),
    });
    // A watch that has lost an event would deliver no later one anyway.
    await hosts.inject('reset node-1');
    hosts.joined.runFor(3_000);
    await hosts.inject(line);
    hosts.joined.runFor(10);
    received.length = 0;
    hosts.createPod(`pod-${line.length}`);
    hosts.joined.runFor(200);
    stop?.();
    expect([received, hosts.heal() > 0]).toEqual([[], true]);
  });

  test('a link to a part of a process is refused with the name of the process', async () => {
    const [, answer] = await hosts.inject('cut node.node-1.kubelet.informer.pods master-0');
    expect(answer).toMatchObject({ did: 'refused', fix: 'name the process: c.node.node-1.kubelet' });
    hosts.heal();
  });

  test('an add-on refuses a bad value on every host', async () => {
    expect(await hosts.inject('inject node-1 --fault jam --with level=high')).toMatchObject(
      Array(2).fill({ did: 'refused' }),
    );
    hosts.joined.runFor(3_000);
  });

  const lines = Object.entries(tried).flatMap(([kind, all]) => all.map((one) => [optionName(kind), one] as const));
  test.each(lines)('%s %s', async (kind, words) => {
    const answers = await hosts.inject(`${kind} ${words.replace(/^[!?]/, '')}`);
    expect(answers.some((answer) => 'caveat' in answer)).toBe(words.startsWith('?'));
    const refusals = answers.filter(({ did }) => did === 'refused');
    expect(refusals).toHaveLength(words.startsWith('!') ? parts.length : 0);
    for (const refusal of refusals) expect(refusal).toMatchObject({ fix: expect.stringMatching(/^use /) });
    await hosts.listSecrets(4);
    await hosts.write(1);
    const atOnce = answers.reduce((sum, answer) => sum + (answer.did === 'done' ? answer.touched : 0), 0);
    expect(atOnce + hosts.heal() > 0).toBe(refusals.length === 0);
  });
});
