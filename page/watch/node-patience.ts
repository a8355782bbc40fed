/** What a watcher needs to know of a cluster: how long it waits for silent nodes, where its DNS runs, and its add-ons. */

import type { ClusterSpec } from '../../cluster/cluster-spec.ts';
import { parseSettings } from '../../cluster/components.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import type { RunWatcherOptions } from './run-watcher.ts';

/** Returns the times that a cluster grants to silent nodes and to their pods, and the components of its add-ons. */
export function watchOptionsOf({ settings, addons = [] }: ClusterSpec): Omit<RunWatcherOptions, 'epochMs'> {
  const {
    'kube-controller-manager': manager,
    'kube-apiserver': server,
    dns,
  } = parseSettings({
    'kube-controller-manager': settings['kube-controller-manager'],
    'kube-apiserver': settings['kube-apiserver'],
    dns: settings.dns,
  });
  return {
    graceMs: manager['node-monitor-grace-period'],
    checkEveryMs: manager['node-monitor-period'],
    evictionMs: server['default-unreachable-toleration-seconds'] * 1000,
    hasDnsPods: dns['in-pods'],
    addons: addons.flatMap(({ components }) => components),
  };
}

/** Does the same for a trace. One without its cluster's settings gets the defaults of Kubernetes. */
export function watchOptionsOfTrace(header: TraceHeader | undefined): Omit<RunWatcherOptions, 'epochMs'> {
  const options = header?.cluster ? watchOptionsOf(header.cluster) : { graceMs: 50_000, evictionMs: 300_000 };
  return { ...options, lacksNotes: /^0\.[0-3]\./.test(header?.version ?? '') };
}
