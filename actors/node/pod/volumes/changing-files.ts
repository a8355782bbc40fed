/** The volumes whose files can change while the pod runs: ConfigMaps, Secrets and the downward API. */

import { usedVolumesOf } from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import type { Pod } from '../../../../protocol/objects.ts';

/** The volume with a pod's credentials. Nothing in it changes here. */
const credentials = /^kube-api-access-/;

/** Returns the pod with only those mounted volumes whose files can change. */
export function withChangingFiles(pod: Pod): Pod {
  const volumes = usedVolumesOf(pod).filter(
    ({ name, configMap, secret, downwardAPI, projected }) =>
      (configMap ?? secret ?? downwardAPI ?? projected) !== undefined && !credentials.test(name),
  );
  return { ...pod, spec: { ...pod.spec, volumes } };
}
