/** The metrics-server actor: scrapes the kubelets and answers requests for metrics. */

import { defineActor, type Self } from '../../../protocol/actor.ts';
import { reportOmission } from '../../../protocol/assumptions.ts';
import { isHollow } from '../../../protocol/hollow-nodes.ts';
import { addedApiServices, isUnavailable } from '../../../protocol/kubernetes/kinds/apiregistration/availability.ts';
import { FieldSelectorError, parseFieldSelector } from '../../../protocol/kubernetes/selectors/field-selectors.ts';
import {
  matchEverything,
  matchesLabels,
  parseSelector,
  SelectorError,
} from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import { failure } from '../../../protocol/kubernetes/status.ts';
import type { ObjectGet, ObjectList, RequestRefused, RequestSucceeded } from '../../../protocol/messages/api.ts';
import type {
  InformerChanged,
  InformerInput,
  InformerSynced,
  ObjectDelta,
} from '../../../protocol/messages/informer.ts';
import type { NodeStats } from '../../../protocol/messages/streaming.ts';
import type { KubernetesObject, Node, Pod, Status } from '../../../protocol/objects.ts';
import { childAddress, clusterOf, nodeAddress } from '../../../protocol/subjects.ts';
import { applyChanges, makeStore, type Store } from '../../client-go/store.ts';
import {
  handleAccessReview,
  type MetricsRequest,
  type PendingReviews,
  type ReviewNote,
  requestAccessReview,
  requiredReviews,
  type StatsNote,
} from './access.ts';
import type { MetricsServerConfig } from './flags.ts';
import { machine } from './machine.ts';
import { addUsageSample, type NodeUsageSamples, nodeUsage, podUsage } from './node-usage-samples.ts';
import { nodeMetrics, podMetrics } from './objects.ts';

/** The input of metrics-server. */
export interface MetricsServerInput {
  /** The API servers' queue group. */
  apiserver: string;
  /** True if it scrapes the kubelets from the start. Otherwise it starts with the first request. */
  isAwake: boolean;
  config: MetricsServerConfig;
}

/** The state of metrics-server. */
export interface MetricsServerState {
  input: MetricsServerInput;
  nodes: Store<Node>;
  pods: Store<Pod>;
  synced: Set<string>;
  /** The usage samples by node. */
  readings: Map<string, NodeUsageSamples>;
  /** Whether the cluster has an APIService for metrics that is unavailable. */
  isUnavailable?: boolean;
  /** Whether anybody has asked for metrics, and the hollow nodes that are left of this scrape. */
  isAsked?: boolean;
  unscraped?: string[];
}

type MetricsServerSelf = Self<MetricsServerState, ReviewNote | StatsNote>;

const watched = [{ resource: 'nodes' }, { resource: 'pods' }, addedApiServices];
/** The most hollow nodes that are scraped before anybody asks. */
const unaskedHollowMax = 500;
/** The real metrics-server also spreads a scrape over at most 4 s. */
const scrapeSpreadMs = 4000;
const batchPauseMs = 20;
const apiServiceName = 'v1beta1.metrics.k8s.io';

/** The server of metrics.k8s.io: it handles requests for `nodes.metrics.k8s.io` and `pods.metrics.k8s.io`. */
export const metricsServer = defineActor({
  kind: 'metrics-server',
  machine,
  initialState: (input: MetricsServerInput): MetricsServerState => ({
    input,
    nodes: makeStore(),
    pods: makeStore(),
    synced: new Set(),
    readings: new Map(),
  }),
  implementations: {
    actions: {
      watch: (self) => {
        for (const selection of watched) {
          const input: InformerInput = { ...selection, apiserver: self.state.input.apiserver };
          self.spawn(childAddress(self.address, 'informer', selection.resource), 'informer', input);
        }
      },
      handleChanges: (self, { body }: InformerChanged) => {
        const { state } = self;
        if (body.resource === 'nodes') applyChanges(state.nodes, body.changes);
        else if (body.resource === 'pods') applyChanges(state.pods, body.changes);
        else for (const change of body.changes) followApiService(self, change);
      },
      recordSynced: ({ state }, { body }: InformerSynced) => {
        state.synced.add(body.resource);
      },
      scrape,
      scrapeHollow,
      handleStats: (self, event) => {
        const { state } = self;
        const { node } = event.note;
        const arrival = { nowMs: self.now(), monotonicMs: self.monotonic() };
        state.readings.set(node, addUsageSample(state.readings.get(node), event.body, arrival));
      },
      review: (self, event: MetricsRequest) => {
        self.state.isAsked = true;
        continueReview(self, requiredReviews(event));
      },
      handleReview: (self, event) => {
        const review = handleAccessReview(self, event);
        if (review !== undefined) continueReview(self, review);
      },
      refuse: (self, event: MetricsRequest) =>
        refuse(self, event, failure.serviceUnavailable('the server is currently unable to handle the request')),
    },
    guards: {
      hasUnscraped: ({ state }) => (state.unscraped?.length ?? 0) > 0,
      isAwake: ({ state }) => state.input.isAwake,
      isUnavailable: ({ state }) => state.isUnavailable === true,
      isSynced: ({ state }) => watched.every(({ resource }) => state.synced.has(resource)),
    },
    delays: { resolution: ({ state }) => state.input.config['metric-resolution'], batchPause: () => batchPauseMs },
  },
});

/** Where a cluster installs its own server of metrics, this one stands in for it, and is unavailable when that is. */
function followApiService(self: MetricsServerSelf, { type, object }: ObjectDelta): void {
  if (object.metadata.name !== apiServiceName) return;
  self.state.isUnavailable = type !== 'DELETED' && isUnavailable(object);
  if (type !== 'DELETED') return;
  const text = `the built-in metrics server took over when the APIService ${apiServiceName} was deleted; a real cluster has no metrics without it`;
  reportOmission(self, { name: 'webhooks', subject: 'metrics-server', text });
}

/** Replies to a request once all access reviews have passed. */
function continueReview(self: MetricsServerSelf, review: PendingReviews): void {
  const { question, left } = review;
  if (left.length > 0) requestAccessReview(self, self.state.input.apiserver, review);
  else if (question.type === 'object.get') sendMetrics(self, question);
  else sendMetricsList(self, question);
}

/** Requests the stats of all full nodes, lines up the hollow ones, and removes the samples of deleted nodes. */
function scrape(self: MetricsServerSelf): void {
  const { state } = self;
  for (const node of state.readings.keys()) if (!state.nodes.objects.has(node)) state.readings.delete(node);
  const hollow: string[] = [];
  for (const [node, { metadata }] of state.nodes.objects) {
    if (isHollow(metadata)) hollow.push(node);
    else requestStats(self, node);
  }
  if (state.isAsked || !state.input.isAwake || hollow.length <= unaskedHollowMax) state.unscraped = hollow;
}

/** Scrapes some hollow nodes. All at once would hold up everything else in a live cluster. */
function scrapeHollow(self: MetricsServerSelf): void {
  const { unscraped = [], nodes } = self.state;
  const size = Math.max(20, Math.ceil(nodes.objects.size / (scrapeSpreadMs / batchPauseMs)));
  for (const node of unscraped.splice(-size)) requestStats(self, node);
}

function requestStats(self: MetricsServerSelf, node: string): void {
  const deadlineMs = self.state.input.config['kubelet-request-timeout'];
  const kubelet = nodeAddress(clusterOf(self.address), node, 'kubelet');
  self.request<NodeStats>(kubelet, 'node.stats', undefined, { deadlineMs, note: { node } });
}

function isOfNodes({ body }: MetricsRequest): boolean {
  return body.resource.startsWith('nodes');
}

/** Returns the metrics of the nodes, or of the pods in one or all namespaces, that are wanted, sorted by name. */
function metricsOf(
  self: MetricsServerSelf,
  event: MetricsRequest,
  isWanted: (object: KubernetesObject) => boolean,
): KubernetesObject[] {
  const { nodes, pods, readings } = self.state;
  const { namespace } = event.body;
  const now = self.now();
  const found: KubernetesObject[] = [];
  if (isOfNodes(event)) {
    for (const node of nodes.objects.values()) {
      const samples = isWanted(node) ? readings.get(node.metadata.name) : undefined;
      const usage = samples && nodeUsage(samples);
      if (usage !== undefined) found.push(nodeMetrics(node, usage, now));
    }
  } else {
    for (const pod of pods.objects.values()) {
      if ((namespace !== undefined && namespace !== pod.metadata.namespace) || !isWanted(pod)) continue;
      const samples = readings.get(pod.spec.nodeName ?? '');
      const usage = samples && podUsage(samples, pod.metadata);
      if (usage !== undefined) found.push(podMetrics(pod, usage, now));
    }
  }
  return found.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
}

function keyOf({ metadata }: KubernetesObject): string {
  return `${metadata.namespace ?? ''}/${metadata.name}`;
}

function sendMetrics(self: MetricsServerSelf, event: ObjectGet): void {
  const { name, namespace } = event.body;
  const [found] = metricsOf(self, event, ({ metadata }) => metadata.name === name);
  if (found !== undefined) succeed(self, event, found);
  else if (isOfNodes(event)) refuse(self, event, failure.notFound('nodemetrics.metrics.k8s.io', name));
  else refuse(self, event, failure.notFound('podmetrics.metrics.k8s.io', `${namespace ?? ''}/${name}`));
}

function sendMetricsList(self: MetricsServerSelf, event: ObjectList): void {
  const { labelSelector, fieldSelector } = event.body;
  try {
    const selector = labelSelector === undefined ? matchEverything : parseSelector(labelSelector);
    const terms = fieldSelector === undefined ? [] : parseFieldSelector(fieldSelector);
    const items = metricsOf(
      self,
      event,
      (object) =>
        matchesLabels(selector, object.metadata.labels) &&
        terms.every(({ field, value, op }) => (fieldOf(object, field) === value) === (op === '=')),
    );
    const kind = isOfNodes(event) ? 'NodeMetricsList' : 'PodMetricsList';
    succeed(self, event, { apiVersion: 'metrics.k8s.io/v1beta1', kind, metadata: {}, items } as never);
  } catch (error) {
    if (!(error instanceof SelectorError || error instanceof FieldSelectorError)) throw error;
    refuse(self, event, failure.badRequest(error.message));
  }
}

function fieldOf({ metadata }: KubernetesObject, field: string): string {
  return field === 'metadata.namespace' ? (metadata.namespace ?? '') : metadata.name;
}

function succeed(self: MetricsServerSelf, event: MetricsRequest, object: KubernetesObject): void {
  self.reply<RequestSucceeded>(event, 'request.succeeded', { code: 200, object });
}

function refuse(self: MetricsServerSelf, event: MetricsRequest, status: Status): void {
  self.reply<RequestRefused>(event, 'request.refused', { status });
}
