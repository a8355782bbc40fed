/** Add-ons for tests that replace built-in components, and do nothing. */

import { defineActor, defineAddon, setup } from 'troupe/actors';

const actor = defineActor({
  kind: 'idler',
  machine: setup({}).createMachine({ initial: 'idle', states: { idle: {} } }),
  initialState: () => ({}),
  implementations: {},
});

export default [
  defineAddon({ name: 'idle-scheduler', replaces: 'kube-scheduler', actor }),
  defineAddon({ name: 'idle-proxy', replaces: 'kube-proxy', actor }),
  defineAddon({ name: 'no-dns', replaces: 'dns', actor, input: () => undefined }),
];
