/**
 * Add-ons for tests, one for each place. The office publishes that a census is open. Each agent then asks one of the
 * clerks for a number, and sends it to the office, which writes a ConfigMap for the agent's node.
 */

import { actions, api, type ComponentInput, defineActor, defineAddon, flag, type Message, setup } from 'troupe/actors';

type Input = ComponentInput<{ greeting?: string }>;
type Opened = Message<'census.opened', undefined>;
type Asked = Message<'census.asked', undefined>;
type Counted = Message<'census.counted', Record<string, string>>;

const clusterOf = ({ apiserver }: Input) => apiserver.split('.')[0];

const office = defineActor({
  kind: 'census-office',
  machine: setup({ types: { events: {} as Counted }, actions: actions('open', 'record') }).createMachine({
    initial: 'open',
    on: { 'census.counted': { actions: 'record' } },
    states: { open: { entry: 'open', after: { 1000: { target: 'open', reenter: true } } } },
  }),
  initialState: (input: Input) => input,
  implementations: {
    actions: {
      open: (self) => self.publish<Opened>(`${clusterOf(self.state)}.addon.census-office`, 'census.opened', undefined),
      record(self, { body }: Counted) {
        const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `census-${body.node}` }, data: body };
        api.create(self, self.state.apiserver, { resource: 'configmaps', namespace: 'default' }, object);
      },
    },
  },
});

const agent = defineActor({
  kind: 'census-agent',
  machine: setup({
    types: { events: {} as Opened | Counted },
    actions: actions('listen', 'ask', 'tell'),
  }).createMachine({
    entry: 'listen',
    on: { 'census.opened': { actions: 'ask' }, 'census.counted': { actions: 'tell' } },
  }),
  initialState: (input: Input) => ({ input, office: '' }),
  implementations: {
    actions: {
      listen: (self) => self.subscribe(`${clusterOf(self.state.input)}.addon.census-office`),
      ask(self, { from }: Opened) {
        self.state.office = from;
        self.request<Asked>(`${clusterOf(self.state.input)}.master.census-clerk`, 'census.asked', undefined);
      },
      tell: (self, { body }: Counted) =>
        self.send<Counted>(self.state.office, 'census.counted', { ...body, node: self.state.input.node ?? '' }),
    },
  },
});

/** Only its last replica is a candidate for the Lease, while every replica is in a state called `leading`. */
const clerk = defineActor({
  kind: 'census-clerk',
  machine: setup({ types: { events: {} as Asked }, actions: actions('begin', 'count') }).createMachine({
    initial: 'leading',
    states: { leading: { entry: 'begin', on: { 'census.asked': { actions: 'count' } } } },
  }),
  initialState: (input: Input) => input,
  implementations: {
    actions: {
      begin(self) {
        const { apiserver } = self.state;
        self.subscribe(`${clusterOf(self.state)}.master.census-clerk`, { queue: true });
        if (!self.address.endsWith('.1')) return;
        const lease = { apiserver, namespace: 'kube-system', name: 'census', identity: self.address };
        const times = { leaseDurationMs: 15_000, renewDeadlineMs: 10_000, retryPeriodMs: 2_000 };
        self.spawn(`${self.address}.election`, 'leader-election', { ...lease, ...times });
      },
      count: (self, asked: Asked) =>
        self.reply<Counted>(asked, 'census.counted', { greeting: self.state.config.greeting ?? '' }),
    },
  },
});

export default [
  defineAddon({ name: 'census-office', actor: office, on: 'outside' }),
  defineAddon({ name: 'census-agent', actor: agent, on: 'nodes' }),
  defineAddon({ name: 'census-clerk', actor: clerk, replicas: 2, flags: { greeting: flag.text('hello', 'A word.') } }),
];
