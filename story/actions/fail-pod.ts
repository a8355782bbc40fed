/** The action `failPod`: the images of pods are replaced by one that does nothing, as Chaos Mesh's `pod-failure` does. */

import { isSidecar } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { Container, Pod } from '../../protocol/objects.ts';
import { podAddress } from '../../protocol/subjects.ts';
import type { PodChoice } from '../format/target.ts';
import { recordFault } from '../play/actions/fault-effect.ts';
import { checkFullNode, choosePods } from '../play/choose-targets.ts';
import { noteFaultBegin } from '../play/fault-phases.ts';
import type { FaultEffect } from '../play/fault-record.ts';
import { type ActionContext, addToTimeline } from '../play/run-context.ts';
import { objectSchema } from '../schema/schema-builders.ts';
import { pod } from '../schema/target.ts';
import { checkPod } from '../validation/targets.ts';
import type { ActionDefinition } from './definition.ts';
import { runInOrder } from './kubectl.ts';

/** As in chaos-mesh, controllers/chaosimpl/podchaos/podfailure/impl.go. */
export const pauseImage = 'gcr.io/google-containers/pause:latest';

/** It is a lasting fault, but not one of `faults`, since it goes through the API. */
export const failPod: ActionDefinition<{ pod: PodChoice }> = {
  schema: objectSchema(
    'Replaces the images of pods with one that does nothing, so that they stay down even if they restart.',
    { pod },
    ['pod'],
  ),
  check: (validator, path, value) => checkPod(validator, [...path, 'pod'], value.pod),
  noun: undefined,
  perform(context, value) {
    const pods = choosePods(context, value.pod);
    for (const { spec } of pods) checkFullNode(context, spec.nodeName ?? '');
    noteFaultBegin(context);
    const effects = pods.map((one) => replaceImages(context, one));
    addToTimeline(context, 'fault', recordFault(context, 'fail', effects).what);
  },
};

function replaceImages(context: ActionContext, { metadata, spec }: Pod): FaultEffect {
  const { name, namespace = '', uid } = metadata;
  // Where faults overlap, the first one restores the image.
  const isIntact = ({ image }: Container) => image !== pauseImage;
  const containers = spec.containers.filter(isIntact);
  const sidecars = (spec.initContainers ?? []).filter(isSidecar).filter(isIntact);
  const setImages = (imageOf: (container: Container) => string | undefined) => {
    const changed = (all: readonly Container[]) => all.map((one) => ({ name: one.name, image: imageOf(one) }));
    const change = {
      containers: changed(containers),
      ...(sidecars.length > 0 && { initContainers: changed(sidecars) }),
    };
    runInOrder(context, () => {
      if (containers.length > 0 && context.view.pods.some((one) => one.metadata.uid === uid))
        context.kubectl.patch({ resource: 'pods', name, namespace }, { spec: change });
    });
  };
  setImages(() => pauseImage);
  const whom = podAddress(context.cluster.spec.name, spec.nodeName ?? '', uid ?? '');
  return {
    target: `pod ${name}`,
    ends: spec.containers.map((one) => `container ${one.name} of ${name}`),
    impact: { unit: 'actors', count: () => containers.length + sidecars.length },
    endedBy: 'heal',
    end: () => setImages(({ image }) => image),
    ...(context.site !== undefined && { spec: { kind: 'failPod', whom } }),
  };
}
