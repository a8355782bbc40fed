/** What the controllers of workloads, endpoints and nodes act on. */

import { allOf, classes, type DeclareScope, wholeKinds } from '../../../protocol/model-scope.ts';

const revisions = { fields: true, annotations: ['deployment.kubernetes.io/*'] } as const;

const jobSpec = {
  ...allOf('activeDeadlineSeconds backoffLimit backoffLimitPerIndex completionMode completions manualSelector'),
  ...allOf('maxFailedIndexes parallelism podFailurePolicy podReplacementPolicy selector successPolicy suspend'),
  ...allOf('template ttlSecondsAfterFinished'),
  managedBy: classes('kubernetes.io/job-controller'),
};

const cronJobSpec = {
  ...allOf('concurrencyPolicy failedJobsHistoryLimit schedule startingDeadlineSeconds'),
  ...allOf('successfulJobsHistoryLimit suspend timeZone'),
  jobTemplate: { metadata: true, spec: jobSpec },
} as const;

/** The scope of kube-controller-manager. Load balancers and volumes have their own. */
export const controllerManagerScope: DeclareScope = (cluster) => {
  const hasMetricsApi = cluster
    .objectsOf('apiservices.apiregistration.k8s.io')
    .some(({ metadata }) => /\.(custom|external)\.metrics\.k8s\.io$/.test(metadata.name));
  const metrics = {
    ...allOf('containerResource external object pods resource'),
    type: hasMetricsApi || classes('Resource', 'ContainerResource'),
  };
  return {
    kinds: {
      ...wholeKinds('poddisruptionbudgets.policy', 'replicationcontrollers', 'statefulsets.apps'),
      'deployments.apps': revisions,
      'replicasets.apps': revisions,
      'daemonsets.apps': { fields: true, annotations: ['deprecated.daemonset.template.generation'] },
      'jobs.batch': { fields: { spec: jobSpec }, labels: ['batch.kubernetes.io/*'] },
      'cronjobs.batch': { fields: { spec: cronJobSpec } },
      'horizontalpodautoscalers.autoscaling': {
        fields: { spec: { ...allOf('behavior maxReplicas minReplicas scaleTargetRef'), metrics } },
        annotations: ['autoscaling.alpha.kubernetes.io/*'],
      },
      services: { annotations: ['service.kubernetes.io/topology-mode', 'service.kubernetes.io/topology-aware-hints'] },
      pods: {
        annotations: ['controller.kubernetes.io/pod-deletion-cost', 'batch.kubernetes.io/*'],
        labels: ['batch.kubernetes.io/*', 'apps.kubernetes.io/pod-index', 'statefulset.kubernetes.io/pod-name'],
      },
    },
  };
};
