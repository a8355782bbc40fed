/** Tests of the versions of hosts: which of them can share a cluster, and what a refusal tells the operator to do. */

import { expect, test } from 'vitest';
import { resumeHost } from './claims.ts';
import type { ClusterDocument, HostCode, HostEntry } from './cluster-document.ts';
import { emptyDocument, joinRequest, refusalOf, withJoinedHost } from './testing/example.ts';
import { checkVersionSkew, closedToOldReleases, upgradeProgress } from './version-skew.ts';

/** A version that writes one format, and reads all between two. */
function version(name: string, writes: number, oldest: number, newest: number): HostCode {
  return { version: name, fingerprint: name, exchange: { writes, reads: [oldest, newest] } };
}

// Four minor versions in a row. Each reads what the next one writes.
const first = version('1.3.0', 1, 1, 1);
const second = version('1.4.2', 1, 1, 2);
const third = version('1.5.0', 2, 1, 2);
const fourth = version('1.6.0', 2, 2, 2);

/** Returns a cluster in which host `a` runs a version; without one it runs Troupe 0.1. */
function clusterOf(code?: HostCode): ClusterDocument {
  const { hosts } = withJoinedHost(emptyDocument, 'a');
  return { ...emptyDocument, hosts: { a: { ...(hosts.a as HostEntry), ...(code !== undefined && { code }) } } };
}

const living = new Set(['a']);

test.each([
  [first, second],
  [second, third],
  [third, fourth],
])('neighbouring versions can share a cluster, whichever was there first', (older, newer) => {
  checkVersionSkew(clusterOf(older), 'b', newer, living);
  checkVersionSkew(clusterOf(newer), 'b', older, living);
});

test('versions that are further apart are refused while the other one runs, with the next step', async () => {
  expect(await refusalOf(() => checkVersionSkew(clusterOf(first), 'b', third, living))).toMatchObject({
    message: 'host a runs Troupe 1.3.0, which cannot share a cluster with 1.5.0',
    fix: 'stop all hosts, and restart them with 1.5.0; to keep the cluster running, upgrade it one minor version at a time',
  });
  checkVersionSkew(clusterOf(first), 'b', fourth, new Set());
  checkVersionSkew(clusterOf(first), 'a', fourth, new Set());
});

test('a version that cannot read what the cluster has is refused, whether that host runs or not', async () => {
  for (const some of [living, new Set<string>()]) {
    expect(await refusalOf(() => checkVersionSkew(clusterOf(third), 'b', first, some))).toMatchObject({
      message: 'cluster c has messages and values of Troupe 1.5.0, which 1.3.0 cannot read',
      fix: 'start this host with Troupe 1.5.0',
    });
  }
});

test('a host that was taken for dead does not return into a cluster that it cannot read any more', async () => {
  const { hosts } = clusterOf(first);
  const document = { ...emptyDocument, hosts: { ...hosts, b: { ...(hosts.a as HostEntry), code: third } } };
  expect((await refusalOf(() => resumeHost(document, 'a', 'a-id'))).code).toBe('lost');
  expect(resumeHost(document, 'b', 'a-id').hosts.b?.returns).toBe(1);
});

test.each([version('0.7.3', 1, 1, 2), undefined])('a running host of a release before 0.8 is refused', async (code) => {
  const document = { ...clusterOf(code), code: version('0.1.0', 1, 1, 1) };
  expect((await refusalOf(() => checkVersionSkew(document, 'b', second, living))).message).toMatch(
    /^host a runs Troupe 0\.[17]\.\d, which cannot share a cluster with 1.4.2/,
  );
  checkVersionSkew(document, 'b', second, new Set());
  checkVersionSkew(clusterOf(version('0.8.0', 1, 1, 2)), 'b', second, living);
});

test('a host of such a release can neither start nor wake once a newer one has joined', async () => {
  const closed = closedToOldReleases({ ...clusterOf(version('0.7.0', 1, 1, 2)), format: 1 });
  // These releases read formats up to 4, and resume as this one does.
  expect(closed.format).toBe(5);
  expect((await refusalOf(() => resumeHost(closed, 'a', 'a-id'))).code).toBe('lost');
  const current = clusterOf(version('0.8.0', 1, 1, 2));
  expect(closedToOldReleases(current)).toEqual(current);
});

test('a document of another format is refused', async () => {
  expect(
    (await refusalOf(() => checkVersionSkew({ ...emptyDocument, format: 99 }, 'b', first, living))).message,
  ).toMatch(/writes format 99/);
});

test('an upgrade begins with the API servers and ends with the nodes', () => {
  const nodes = withJoinedHost(emptyDocument, 'a', joinRequest('', 3));
  const scheduler = withJoinedHost(nodes, 'b', joinRequest('scheduler'));
  const { hosts } = withJoinedHost(scheduler, 'c', joinRequest('apiserver'));
  const all = new Set(['a', 'b', 'c', 'd']);
  const upgraded: string[] = [];
  for (;;) {
    // Versions are compared by their numbers.
    const versionOf = (name: string) => version(name === 'd' || upgraded.includes(name) ? '0.10.0' : '0.9.1', 1, 1, 1);
    const entries = Object.entries({ ...hosts, d: hosts.a as HostEntry });
    const document = {
      ...emptyDocument,
      hosts: Object.fromEntries(entries.map(([name, entry]) => [name, { ...entry, code: versionOf(name) }])),
    };
    const progress = upgradeProgress(document, all);
    if (progress === undefined) break;
    expect(progress.versions).toEqual(['0.9.1', '0.10.0']);
    upgraded.push(progress.next);
  }
  expect(upgraded).toEqual(['c', 'b', 'a']);
});
