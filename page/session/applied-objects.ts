/** What a story of a live cluster begins with: the objects that users applied, and their requests to Services. */

import { stringify } from 'yaml';
import type { TrafficState } from '../../actors/outside/traffic/state.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { TrafficInput } from '../../protocol/messages/traffic.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { clientAddress } from '../../protocol/subjects.ts';
import { yamlOptions } from '../../protocol/yaml.ts';
import type { TrafficPlan } from '../../story/format/story.ts';
import { findRecordedKind, ImportedRecording } from '../../story/import/recording.ts';
import { withoutNestedSecrets } from '../../story/import/secrets.ts';
import { selectRecordedObjects } from '../../story/import/select-objects.ts';
import { writtenRateOf } from '../../story/traffic-rate.ts';

/** Kinds of which each cluster makes its own objects. */
const ownKinds = /^(FlowSchema|PriorityLevelConfiguration|APIService|ServiceCIDR|IPAddress|Event|Lease|StorageClass)$/;

/** Returns the fields `manifests` and `traffic` of a story, as YAML. */
export function writeApplied(
  objects: readonly KubernetesObject[],
  traffic: readonly TrafficInput[],
  showsSecrets = true,
): string {
  const recording = new ImportedRecording('live cluster', { isDated: true });
  const known = objects.filter(({ kind }) => !ownKinds.test(kind));
  for (const object of known) recording.recordVersion(0, object);
  const manifests = selectRecordedObjects(recording).flatMap(({ object }) => object ?? []);
  const isDefinition = ({ kind }: KubernetesObject) => kind === 'CustomResourceDefinition';
  const custom = known.filter(({ apiVersion, kind }) => findRecordedKind(apiVersion, kind) === undefined);
  const fields = {
    manifests: [
      ...manifests.filter(isDefinition),
      ...manifests.filter((object) => !isDefinition(object)),
      ...custom.map(asWritten),
    ],
    ...(traffic.length > 0 && { traffic: traffic.map(planOf) }),
  };
  const isBlanked = !showsSecrets && manifests.some(({ kind }) => kind === 'Secret');
  const note = isBlanked ? '# The values of Secrets are left out; --page-show-secrets keeps them.\n' : '';
  return (
    note +
    stringify(isBlanked ? withoutNestedSecrets(fields) : fields, {
      ...yamlOptions,
      lineWidth: 110,
      aliasDuplicateObjects: false,
    })
  );
}

/** Returns a custom object without what its cluster had set. */
function asWritten(object: KubernetesObject): KubernetesObject {
  const { apiVersion, kind, metadata, status, ...rest } = object as KubernetesObject & { status?: unknown };
  const { name, namespace, labels, annotations } = metadata;
  const kept = {
    name,
    ...(namespace && { namespace }),
    ...(labels && { labels }),
    ...(annotations && { annotations }),
  };
  return { apiVersion, kind, metadata: kept, ...rest };
}

function planOf(input: TrafficInput): TrafficPlan {
  const { name, target, ratePerSecond, curve, timeoutMs } = input;
  const timeout = timeoutMs === undefined ? {} : { timeout: `${timeoutMs}ms` };
  return { name, to: target, rate: curve ? writtenRateOf(input) : `${ratePerSecond}/s`, ...timeout };
}

/** Returns the requests that `troupe cluster traffic` sends to a cluster now. */
export function presentTraffic({ engine, spec }: Cluster): TrafficInput[] {
  const prefix = clientAddress(spec.name, 'traffic-');
  const addresses = engine.actors().filter((address) => address.startsWith(prefix));
  return addresses.map((address) => (engine.selfOf(address).state as TrafficState).input);
}
