/** Uses the server's list as a log. */

import { defineAdapter } from 'troupe/actors';

export default defineAdapter({
  *append({ server, value }) {
    const { status, body } = yield { url: `http://${server}/list`, method: 'POST', body: value };
    if (status !== 200) throw new Error(body);
  },
  *entries({ server }) {
    const { status, body } = yield { url: `http://${server}/list` };
    if (status !== 200) throw new Error(body);
    return body.split(' ').filter(Boolean);
  },
});
