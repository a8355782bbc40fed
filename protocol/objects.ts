/** Types of API objects: Kubernetes's own, with the fields that every stored object has as required ones. */

import type * as apps from './api-types/apps-v1.ts';
import type * as batch from './api-types/batch-v1.ts';
import type * as coordination from './api-types/coordination-v1.ts';
import type * as core from './api-types/core-v1.ts';
import type * as discovery from './api-types/discovery-v1.ts';
import type * as meta from './api-types/meta-v1.ts';
import type * as networking from './api-types/networking-v1.ts';
import type * as policy from './api-types/policy-v1.ts';
import type * as storage from './api-types/storage-v1.ts';

/** Metadata of a stored object, with its name, uid and version. Times are RFC 3339 in UTC. */
export interface ObjectMeta extends Omit<meta.ObjectMeta, 'managedFields'> {
  name: string;
  managedFields?: unknown[];
}

/** The fields that all API objects have. */
export interface KubernetesObject {
  apiVersion: string;
  kind: string;
  metadata: ObjectMeta;
}

/** A stored object of a Kubernetes type. */
export type StoredObject<T> = Omit<T, 'apiVersion' | 'kind' | 'metadata'> & KubernetesObject;

export type Pod = StoredObject<core.Pod> & { spec: core.PodSpec };
export type ReplicationController = StoredObject<core.ReplicationController> & { spec: core.ReplicationControllerSpec };
export type ReplicaSet = StoredObject<apps.ReplicaSet> & { spec: apps.ReplicaSetSpec };
export type StatefulSet = StoredObject<apps.StatefulSet> & { spec: apps.StatefulSetSpec };
export type DaemonSet = StoredObject<apps.DaemonSet> & { spec: apps.DaemonSetSpec };
export type ControllerRevision = StoredObject<apps.ControllerRevision>;
export type Deployment = StoredObject<apps.Deployment> & { spec: apps.DeploymentSpec };
export type Job = StoredObject<batch.Job> & { spec: batch.JobSpec };
export type CronJob = StoredObject<batch.CronJob> & { spec: batch.CronJobSpec };
export type Service = StoredObject<core.Service> & { spec: core.ServiceSpec };
export type Endpoints = StoredObject<core.Endpoints>;
export type EndpointSlice = Omit<StoredObject<discovery.EndpointSlice>, 'endpoints'> & { endpoints?: Endpoint[] };
export type Node = StoredObject<core.Node>;
export type Namespace = StoredObject<core.Namespace>;
export type KubernetesEvent = StoredObject<core.Event>;
export type PersistentVolumeClaim = StoredObject<core.PersistentVolumeClaim>;
export type PersistentVolume = StoredObject<core.PersistentVolume>;
export type StorageClass = StoredObject<storage.StorageClass>;
export type ConfigMap = StoredObject<core.ConfigMap>;
export type Secret = StoredObject<core.Secret>;
export type ServiceAccount = StoredObject<core.ServiceAccount>;
export type Binding = StoredObject<core.Binding>;
export type Lease = StoredObject<coordination.Lease>;
export type PodDisruptionBudget = StoredObject<policy.PodDisruptionBudget>;
export type NetworkPolicy = StoredObject<networking.NetworkPolicy>;
export type Status = meta.Status;
export type StatusCause = meta.StatusCause;
export type ListMeta = meta.ListMeta;
export type OwnerReference = meta.OwnerReference;
/** The labels of an object. */
export type Labels = Readonly<Record<string, string>>;
export type LabelSelector = meta.LabelSelector;
export type PodSpec = core.PodSpec;
export type PodStatus = core.PodStatus;
export type PodCondition = core.PodCondition;
export type PodTemplateSpec = core.PodTemplateSpec;
export type Container = core.Container;
export type ContainerStatus = core.ContainerStatus;
export type ContainerState = core.ContainerState;
export type ContainerPort = core.ContainerPort;
export type Probe = core.Probe;
export type EnvVar = core.EnvVar;
export type ServicePort = core.ServicePort;
export type EndpointSubset = core.EndpointSubset;
export type EndpointAddress = core.EndpointAddress;
export type EndpointPort = discovery.EndpointPort;
/** An endpoint of an EndpointSlice, with the hints of v1.36. */
export type Endpoint = Omit<discovery.Endpoint, 'hints'> & { hints?: EndpointHints };
/** The zones and nodes that should use an endpoint. */
export type EndpointHints = discovery.EndpointHints & { forNodes?: { name: string }[] };
export type NodeCondition = core.NodeCondition;
export type Taint = core.Taint;
export type Toleration = core.Toleration;
export type ResourceRequirements = core.ResourceRequirements;
