import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  childAddress,
  clientAddress,
  clusterOf,
  containerAddress,
  controlPlaneAddress,
  controlPlaneGroup,
  escapeToken,
  hostAddress,
  matchesSubject,
  nodeAddress,
  nodeOf,
  pauseAddress,
  podAddress,
  registryAddress,
  unescapeToken,
} from './subjects.ts';
import { anyCharacter } from './testing/any-character.ts';

/** Any text, with many characters that have a meaning in NATS. */
const names = fc.oneof(
  fc.string(),
  fc.string({ unit: anyCharacter }),
  fc.string({ unit: fc.constantFrom('.', '*', '>', '%', ' ', '\t', '\u0000', '\u00a0', '\u2028', 'a', '-', '2', 'E') }),
);

describe('subject tokens', () => {
  it('can be converted back to the name', async () => {
    await fc.assert(
      fc.property(names, (name) => {
        expect(unescapeToken(escapeToken(name))).toBe(name);
      }),
    );
  });

  it('have no characters with a meaning in NATS, and are never empty', async () => {
    await fc.assert(
      fc.property(names, (name) => {
        // biome-ignore lint/suspicious/noControlCharactersInRegex: the test checks that there are none.
        expect(escapeToken(name)).toMatch(/^[^.*>\s\u0000-\u001f\u007f]+$/u);
      }),
    );
  });

  it('differ for different names', async () => {
    await fc.assert(
      fc.property(names, names, (one, other) => {
        expect(escapeToken(one) === escapeToken(other)).toBe(one === other);
      }),
    );
  });

  it('keep Kubernetes names readable', () => {
    expect(escapeToken('node-1.zone-a')).toBe('node-1%2Ezone-a');
    expect(escapeToken('my-node')).toBe('my-node');
  });
});

describe('actor addresses', () => {
  it('have a fixed form for each component', () => {
    expect(controlPlaneAddress('c', 'etcd', 2)).toBe('c.master.etcd.2');
    expect(controlPlaneGroup('c', 'apiserver')).toBe('c.master.apiserver');
    expect(nodeAddress('c', 'n1.a', 'kubelet')).toBe('c.node.n1%2Ea.kubelet');
    expect(podAddress('c', 'n1', 'uid')).toBe('c.node.n1.pod.uid');
    expect(pauseAddress('c', 'n1', 'uid')).toBe('c.node.n1.pod.uid.pause');
    expect(containerAddress('c', 'n1', 'uid', 'web')).toBe('c.node.n1.pod.uid.container.web');
    expect(clientAddress('c', 'user')).toBe('c.client.user');
    expect(registryAddress('c')).toBe('c.registry');
    expect(hostAddress('c', 'local', 'story')).toBe('c.host.local.story');
    expect(childAddress('c.a', 'informer', 'leases.coordination.k8s.io')).toBe(
      'c.a.informer.leases%2Ecoordination%2Ek8s%2Eio',
    );
  });

  it('contain their cluster and their node', async () => {
    await fc.assert(
      fc.property(names, names, names, (cluster, node, container) => {
        const address = containerAddress(cluster, node, 'uid', container);
        expect(clusterOf(address)).toBe(cluster);
        expect(nodeOf(address)).toBe(node);
        expect(nodeOf(clientAddress(cluster, node))).toBeUndefined();
      }),
    );
    expect(clusterOf('c')).toBe('c');
  });
});

describe('subject patterns', () => {
  it.each([
    ['c.node.n1.kubelet', 'c.node.n1.kubelet', true],
    ['c.node.*.kubelet', 'c.node.n1.kubelet', true],
    ['c.node.*.kubelet', 'c.node.n1.runtime', false],
    ['c.node.n1.>', 'c.node.n1.pod.uid.pause', true],
    ['c.node.n1.>', 'c.node.n1', false],
    ['c.node.n1.>', 'c.node.n11.kubelet', false],
    ['>', 'c', true],
    ['*', 'c.node', false],
    ['c.*', 'c', false],
    ['c.>.x', 'c.a.x', false],
  ])('%s against %s: %s', (pattern, subject, expected) => {
    expect(matchesSubject(pattern, subject)).toBe(expected);
  });

  it('match their own subject, also with a star for any token', async () => {
    const subjects = fc.array(names.map(escapeToken), { minLength: 1, maxLength: 6 });
    await fc.assert(
      fc.property(subjects, fc.nat(), (tokens, place) => {
        const starred = tokens.with(place % tokens.length, '*');
        const subject = tokens.join('.');
        expect(matchesSubject(subject, subject)).toBe(true);
        expect(matchesSubject(starred.join('.'), subject)).toBe(true);
        expect(matchesSubject([...tokens.slice(0, place % tokens.length), '>'].join('.'), subject)).toBe(true);
        expect(matchesSubject([...tokens, '>'].join('.'), subject)).toBe(false);
      }),
    );
  });
});
