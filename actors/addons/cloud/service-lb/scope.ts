/** What the cloud's load balancers act on. */

import type { Omission } from '../../../../protocol/assumptions.ts';
import { balancerAnnotations, balancerClasses, readBalancerSettings } from '../../../../protocol/load-balancing.ts';
import { type ClusterInventory, classes, type DeclareScope, titleOf } from '../../../../protocol/model-scope.ts';
import type { Service } from '../../../../protocol/objects.ts';
import { matchesPattern } from '../../../../protocol/star-pattern.ts';
import { awsCheckAnnotations } from './aws-checks.ts';
import { azureCheckAnnotations } from './azure-checks.ts';
import { kindOf } from './behaviour.ts';
import { checkedPortOf } from './checks.ts';

const checkAnnotations = [...Object.values(awsCheckAnnotations).flatMap(Object.values), ...azureCheckAnnotations('*')];

/** The scope of load balancers. They serve Services without a class, and those with the class of a cloud. */
export const loadBalancerScope: DeclareScope = (cluster) => ({
  kinds: {
    services: {
      fields: { spec: { loadBalancerIP: true, loadBalancerClass: classes(...Object.keys(balancerClasses)) } },
      annotations: [...Object.values(balancerAnnotations), ...checkAnnotations],
    },
    pods: {
      fields: {
        spec: {
          readinessGates: { conditionType: classes('cloud.google.com/load-balancer-neg-ready', 'target-health.*') },
        },
      },
    },
  },
  omissions: cluster.objectsOf<Service>('services').flatMap((service) => unreadChecks(service, cluster)),
});

/** Returns the health check annotations that are meant for another kind of load balancer, or for a further port. */
function unreadChecks(service: Service, { settings }: ClusterInventory): Omission[] {
  const ofCluster = readBalancerSettings(settings['kube-controller-manager']?.['load-balancers'] ?? {});
  const kind = service.spec?.type === 'LoadBalancer' && kindOf(service, typeof ofCluster === 'string' ? {} : ofCluster);
  const read: string[] = [];
  if (kind === 'azure') read.push(...azureCheckAnnotations(checkedPortOf(service)?.port ?? 0));
  if (kind === 'aws-nlb' || kind === 'aws-alb') read.push(...Object.values(awsCheckAnnotations[kind]));
  return Object.keys(service.metadata.annotations ?? {})
    .filter((key) => !read.includes(key) && checkAnnotations.some((pattern) => matchesPattern(pattern, key)))
    .map((subject) => ({ name: 'annotations', subject, owner: titleOf(service) }));
}
