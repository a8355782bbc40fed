/** Takes the pods out of a Service that it selects but sends nothing to. They would hide that it has no ready pod. */

import { withField } from '../../cluster/manifests/field-values.ts';
import type { Manifest } from '../../cluster/manifests/manifests.ts';
import type { Application } from '../../story/application/application.ts';
import { findWorkloads, keyOfObject, objectNameOf } from '../../story/application/play/workloads.ts';

/** Returns manifests in which such a Service also selects a label that only its servers have. */
export function withoutBystanders(manifests: readonly Manifest[], application: Application): readonly Manifest[] {
  return application.services
    .filter(({ bystanders }) => bystanders !== undefined)
    .reduce((before, { object, workloads }) => {
      const servers = findWorkloads(application, before).filter(({ name }) => workloads.includes(name));
      return before.map((one) => {
        const podPath = servers.find(({ manifest }) => manifest === one)?.podPath;
        const isService = keyOfObject(objectNameOf(one)) === keyOfObject(object);
        const path = isService ? ['spec', 'selector'] : podPath && [...podPath.slice(0, -1), 'metadata', 'labels'];
        return path ? { ...one, object: withField(one.object, [...path, `serves/${object.name}`], 'true') } : one;
      });
    }, manifests);
}
