// A rule whose check always fails.
import assert from 'node:assert/strict';

export default {
  actions: { visit: ({ signal }) => fetch('http://web/', { signal }) },
  async check() {
    assert.equal(await (await fetch('http://web/audit')).text(), 'audited');
  },
};
