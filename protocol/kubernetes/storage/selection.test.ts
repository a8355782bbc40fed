import { describe, expect, it } from 'vitest';
import type { KubernetesObject } from '../../objects.ts';
import { findResource } from '../resources.ts';
import { isSelected, type Selection, type SelectionRequest, selectionOf } from './selection.ts';

function select(resource: string, request: SelectionRequest): Selection {
  const kind = findResource(resource);
  if (kind === undefined) throw new Error(`no ${resource}`);
  const selection = selectionOf(kind, request);
  if (!('terms' in selection)) throw new Error(selection.message);
  return selection;
}

const object = (fields: object): KubernetesObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web', namespace: 'default', labels: { app: 'web' } },
  ...fields,
});

describe('the selection of a list or watch', () => {
  it('uses the indexes for node, name and namespace if fields name them', () => {
    const selection = select('pods', {
      fieldSelector: 'spec.nodeName=n1,metadata.namespace=default,metadata.name=web',
    });
    expect(selection).toMatchObject({ node: 'n1', name: 'web', namespace: 'default', terms: [], isPlain: true });
  });

  it('is empty if two different names are requested', () => {
    const selection = select('pods', { namespace: 'default', fieldSelector: 'metadata.namespace=other' });
    expect(isSelected(selection, object({}))).toBe(false);
  });

  it.each([
    ['pods', 'spec.nodeName=', {}, true],
    ['pods', 'spec.nodeName!=n1', { spec: { nodeName: 'n1' } }, false],
    ['pods', 'status.phase!=Succeeded,status.phase!=Failed', { status: { phase: 'Running' } }, true],
    ['pods', 'status.phase!=Succeeded,status.phase!=Failed', { status: { phase: 'Failed' } }, false],
    ['pods', 'spec.hostNetwork=false', { spec: {} }, true],
    ['pods', 'status.podIP=10.1.0.1', { status: { podIP: '10.1.0.1' } }, true],
    ['nodes', 'spec.unschedulable=true', { spec: { unschedulable: true } }, true],
    ['nodes', 'spec.unschedulable=false', {}, true],
    ['events', 'involvedObject.kind=Pod,reason=Started', { involvedObject: { kind: 'Pod' }, reason: 'Started' }, true],
    ['events', 'source=kubelet', { source: { component: 'kubelet' } }, true],
    ['services', 'spec.type=NodePort', { spec: { type: 'ClusterIP' } }, false],
    ['certificatesigningrequests.certificates.k8s.io', 'spec.signerName=a/b', { spec: { signerName: 'a/b' } }, true],
    ['resourceslices.resource.k8s.io', 'spec.driver=a,spec.nodeName=n', { spec: { driver: 'a' } }, false],
  ])('of %s by %s finds %j: %s', (resource, fieldSelector, fields, found) => {
    expect(isSelected(select(resource, { fieldSelector }), object(fields))).toBe(found);
  });

  it('must match labels and fields', () => {
    const selection = select('pods', { labelSelector: 'app=web', fieldSelector: 'status.phase=Running' });
    expect(isSelected(selection, object({ status: { phase: 'Running' } }))).toBe(true);
    expect(isSelected(selection, object({ status: { phase: 'Pending' } }))).toBe(false);
  });

  it('is refused with the message of Kubernetes if it is invalid', () => {
    expect(() => select('pods', { fieldSelector: 'spec.x=y' })).toThrow('field label not supported: spec.x');
    expect(() => select('configmaps', { fieldSelector: 'x=y' })).toThrow('"x" is not a known field selector: only');
    expect(() => select('pods', { fieldSelector: 'nonsense' })).toThrow(
      "invalid selector: 'nonsense'; can't understand 'nonsense'",
    );
  });
});
