/** An add-on for tests that needs only the API: it creates a ConfigMap for each ServiceAccount in `default`. */

import {
  actions,
  api,
  applyChanges,
  type ComponentInput,
  defineActor,
  defineAddon,
  type InformerChanged,
  type Message,
  makeStore,
  setup,
  startInformer,
} from 'troupe/actors';

const namespace = 'default';

const copier = defineActor({
  kind: 'copier',
  machine: setup({
    types: { events: {} as InformerChanged | Message<'mute.begun'> | Message<'mute.ended'> },
    actions: actions('watch', 'copy'),
  }).createMachine({
    entry: 'watch',
    initial: 'copying',
    states: {
      copying: { on: { 'informer.changed': { actions: 'copy' }, 'mute.begun': 'muted' } },
      muted: { on: { 'mute.ended': 'copying' } },
    },
  }),
  initialState: (input: ComponentInput) => ({ ...input, accounts: makeStore() }),
  implementations: {
    actions: {
      watch: (self) =>
        void startInformer(self, { apiserver: self.state.apiserver, resource: 'serviceaccounts', namespace }),
      copy(self, { body }: InformerChanged) {
        applyChanges(self.state.accounts, body.changes);
        for (const { metadata } of self.state.accounts.objects.values()) {
          const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `copy-${metadata.name}` } };
          api.create(self, self.state.apiserver, { resource: 'configmaps', namespace }, object);
        }
      },
    },
  },
});

export default defineAddon({ name: 'copier', actor: copier, faults: { mute: {} } });
