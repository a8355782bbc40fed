/** Types of objects by their resource names. */

import type {
  ConfigMap,
  CronJob,
  DaemonSet,
  Deployment,
  Endpoints,
  Job,
  KubernetesEvent,
  KubernetesObject,
  Lease,
  Namespace,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  ReplicaSet,
  ReplicationController,
  Secret,
  Service,
  StatefulSet,
} from '../../protocol/objects.ts';

/** The types of the most common resources. */
export interface Kinds {
  pods: Pod;
  nodes: Node;
  services: Service;
  endpoints: Endpoints;
  deployments: Deployment;
  replicasets: ReplicaSet;
  replicationcontrollers: ReplicationController;
  statefulsets: StatefulSet;
  daemonsets: DaemonSet;
  persistentvolumeclaims: PersistentVolumeClaim;
  persistentvolumes: PersistentVolume;
  jobs: Job;
  cronjobs: CronJob;
  namespaces: Namespace;
  configmaps: ConfigMap;
  secrets: Secret;
  leases: Lease;
  events: KubernetesEvent;
}

/** The type of a resource's objects: a specific one for the most common, KubernetesObject for others. */
export type ObjectOf<Resource extends string> = Resource extends keyof Kinds ? Kinds[Resource] : KubernetesObject;
