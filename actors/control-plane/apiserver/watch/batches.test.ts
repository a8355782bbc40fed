import { expect, test } from 'vitest';
import { Engine } from '../../../../engine/engine.ts';
import type { ObjectChanged } from '../../../../protocol/messages/api.ts';
import { etcd } from '../../etcd/actor.ts';
import { apiserver } from '../actor.ts';
import { apiservers, pod, TestApiServers, type TestWatch } from '../testing/test-api-servers.ts';

/** Starts an API server with the pods `a` and `b`, and so many other watches that accept batches. */
function start(crowd: number) {
  const engine = new Engine({ seed: 1, definitions: [etcd, apiserver], freezeMessages: true });
  const world = new TestApiServers(engine);
  world.create('pods', pod('a'));
  const { resourceVersion } = world.create('pods', pod('b')).metadata;
  const body = { resource: 'pods', resourceVersion, acceptsBatches: true };
  const others = engine.addExternalActor('c.client.others');
  for (let i = 0; i < crowd; i++) others.open(apiservers, 'object.watch', body);
  const target = { resource: 'pods', namespace: 'default' };
  let round = 0;
  const update = (...names: string[]) => {
    for (const name of names) {
      const patch = { metadata: { labels: { round: `${++round}` } } };
      world.expectSuccess('object.patch', { ...target, name, patchType: 'merge', patch });
    }
  };
  const remove = (name: string) => world.expectSuccess('object.delete', { ...target, name });
  return { engine, update, remove, watch: (more = {}) => world.watch({ ...body, ...more }) };
}

/** Returns a line for each message. */
function messagesOf(watch: TestWatch): string[] {
  return watch.takeEvents().map(({ type, earlier = [], object }: ObjectChanged['body']) => {
    const versions = [...earlier, object].map(({ metadata }) => `${metadata.name}${metadata.labels?.round}`);
    return type === 'BOOKMARK' ? type : `${type} ${versions.join(' ')}`;
  });
}

test('with many watches the first change comes at once, and the next ones together, for those that accept it', () => {
  const { engine, update, watch } = start(200);
  const all = watch();
  const some = watch({ labelSelector: 'app=b' });
  const plain = watch({ acceptsBatches: false });
  update('a', 'b', 'a', 'b');
  expect(engine.read(`${apiservers}.0`, 'isBatching')).toBe(true);
  expect(messagesOf(all)).toEqual(['MODIFIED a1', 'MODIFIED b2 a3 b4']);
  expect(messagesOf(some)).toEqual(['MODIFIED b2 b4']);
  expect(messagesOf(plain)).toEqual(['MODIFIED a1', 'MODIFIED b2', 'MODIFIED a3', 'MODIFIED b4']);
  expect(engine.read(`${apiservers}.0`, 'isBatching')).toBe(false);
});

test('with few watches no change waits', () => {
  const { update, watch } = start(20);
  const all = watch();
  update('a', 'b', 'a');
  expect(messagesOf(all)).toEqual(['MODIFIED a1', 'MODIFIED b2', 'MODIFIED a3']);
});

test('watches share the body of a batch, which is then sent once to each host', () => {
  const { update, watch } = start(200);
  const one = watch();
  const other = watch();
  update('a', 'b', 'a');
  const [, batch] = one.takeEvents();
  expect(batch).toHaveProperty('earlier');
  expect(other.takeEvents()[1]).toBe(batch);
});

test('a deletion keeps its place and its own message', () => {
  const { update, remove, watch } = start(200);
  const all = watch();
  update('a', 'b');
  remove('b');
  update('a', 'a');
  expect(messagesOf(all).slice(-2)).toEqual(['DELETED b2', 'MODIFIED a3 a4']);
});

test('a watch that resumes while changes wait gets each of them once', () => {
  const { engine, update, watch } = start(200);
  engine.runFor(50);
  update('a', 'b');
  const late = watch();
  update('a');
  expect(messagesOf(late)).toEqual(['MODIFIED a1', 'MODIFIED b2', 'MODIFIED a3']);
});

test('a bookmark does not overtake the changes that wait', () => {
  const { engine, update, watch } = start(200);
  const marked = watch({ allowWatchBookmarks: true, labelSelector: 'app=a', timeoutSeconds: 3 });
  engine.runFor(900);
  update('a', 'a', 'b');
  expect(messagesOf(marked)).toEqual(['MODIFIED a1', 'MODIFIED a2', 'BOOKMARK']);
});
