/** The attach-detach controller: what it writes and says, and when. All cases were seen on a real kube-controller-manager. */

import { expect, test } from 'vitest';
import { csiResources, type VolumeAttachment } from '../../../../protocol/kubernetes/kinds/storage/csi-volume.ts';
import type { Node, PersistentVolume, PersistentVolumeClaim } from '../../../../protocol/objects.ts';
import { pod } from '../testing/objects.ts';
import { type ControllerTest, describeCalls, testController } from '../testing/stage.ts';
import type { AttachDetachCache } from './cache.ts';
import { attachDetachReconciler } from './controller.ts';

const driver = 'disks.example.com';
const volumeName = `kubernetes.io/csi/${driver}^h`;

const volume: PersistentVolume = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: 'disk' },
  spec: {
    accessModes: ['ReadWriteOnce'],
    claimRef: { namespace: 'default', name: 'data' },
    csi: { driver, volumeHandle: 'h' },
  },
};
const claim: PersistentVolumeClaim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'data', namespace: 'default' },
  spec: { volumeName: 'disk' },
};

function node(name: string, isReady = true, volumesInUse: string[] = []): Node {
  const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'Unknown' }];
  return { apiVersion: 'v1', kind: 'Node', metadata: { name }, status: { conditions, volumesInUse } };
}

const user = (name: string, nodeName: string) =>
  pod(name, { spec: { nodeName, volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] } });

/** Answers the creation of the attachment, and shows it to the controller. */
function create(controller: ControllerTest<AttachDetachCache>): VolumeAttachment {
  const call = controller.takeOnlyRequest();
  expect(describeCalls([call])).toEqual([`create ${csiResources.attachments}`]);
  controller.ok(call);
  return controller.add(call.body.object as VolumeAttachment);
}

function attach(controller: ControllerTest<AttachDetachCache>): VolumeAttachment {
  const attached = controller.change({ ...create(controller), status: { attached: true } });
  controller.advance(1000);
  const call = controller.takeOnlyRequest();
  expect(call.body.patch).toEqual({ status: { volumesAttached: [{ name: volumeName, devicePath: '' }] } });
  controller.ok(call);
  return attached;
}

test('a volume is attached, listed in the status of the node, and the pod is told', () => {
  const controller = testController(attachDetachReconciler, [node('n1'), volume, claim, user('a', 'n1')]);
  expect(attach(controller).spec).toEqual({
    attacher: driver,
    nodeName: 'n1',
    source: { persistentVolumeName: 'disk' },
  });
  expect(controller.events()).toEqual(['SuccessfulAttachVolume: AttachVolume.Attach succeeded for volume "disk" ']);
});

test('an error of the driver is told again and again, after 0.5 s, then twice as long each time', () => {
  const controller = testController(attachDetachReconciler, [node('n1'), volume, claim, user('a', 'n1')]);
  const object = create(controller);
  controller.change({ ...object, status: { attached: false, attachError: { message: 'no disk' } } });
  const tries: number[] = [];
  for (let second = 0; second < 12; second += 0.1) {
    controller.advance(100);
    for (const call of controller.takeRequests()) {
      tries.push(Math.round(second));
      controller.refuse(call, { reason: 'AlreadyExists' });
    }
  }
  expect(tries).toEqual([1, 2, 5, 9]);
  expect(controller.events()[0]).toBe('FailedAttachVolume: AttachVolume.Attach failed for volume "disk" : no disk');
});

test('a driver that says nothing is reported after 2 minutes', () => {
  const controller = testController(attachDetachReconciler, [node('n1'), volume, claim, user('a', 'n1')]);
  create(controller);
  controller.advance(119_000);
  expect(controller.events()).toEqual([]);
  controller.advance(2000);
  expect(controller.events()).toEqual([
    `FailedAttachVolume: AttachVolume.Attach failed for volume "disk" : timed out waiting for external-attacher of ${driver} CSI driver to attach volume h`,
  ]);
});

test.each([
  ['is not Ready', false],
  ['was deleted', true],
])('a volume that is mounted on a node that %s stays there for 6 minutes after its last pod', (_, isDeleted) => {
  const first = user('a', 'n1');
  const controller = testController(attachDetachReconciler, [node('n1'), node('n2'), volume, claim, first]);
  attach(controller);
  const silent = controller.change(node('n1', false, [volumeName]));
  if (isDeleted) controller.remove(silent);
  controller.remove(first);
  controller.add(user('b', 'n2'));
  expect(controller.events().at(-1)).toBe(
    `FailedAttachVolume: Multi-Attach error for volume "disk" Volume is already exclusively attached to one node and can't be attached to another`,
  );
  controller.advance(359_000);
  expect(controller.takeRequests()).toEqual([]);
  controller.advance(2000);
  const [call] = controller.takeRequests();
  expect(call?.type).toBe(isDeleted ? 'object.delete' : 'object.patch');
});

test('a volume that is mounted on a Ready node is detached only after the kubelet has unmounted it', () => {
  const first = user('a', 'n1');
  const controller = testController(attachDetachReconciler, [node('n1'), node('n2'), volume, claim, first]);
  attach(controller);
  controller.change(node('n1', true, [volumeName]));
  controller.remove(first);
  controller.add(user('b', 'n2'));
  controller.advance(3_600_000);
  expect(controller.takeRequests()).toEqual([]);
  controller.change(node('n1'));
  expect(describeCalls(controller.takeRequests())).toEqual(['patch nodes/n1 status']);
});

test('a ReadWriteMany volume is attached to a second node while the first one has it', () => {
  const shared = { ...volume, spec: { ...volume.spec, accessModes: ['ReadWriteMany'] } };
  const controller = testController(attachDetachReconciler, [node('n1'), node('n2'), shared, claim, user('a', 'n1')]);
  attach(controller);
  controller.add(user('b', 'n2'));
  expect(attach(controller).spec.nodeName).toBe('n2');
  expect(controller.events().filter((event) => event.startsWith('Failed'))).toEqual([]);
});
