/** The pods on the node's network: their host ports and addresses, stored on disk so that no address is used twice. */

import type {
  AddressAllocate,
  AddressAllocated,
  AddressesBind,
  AddressRefused,
  AddressRelease,
  AddressReleased,
  HostPort,
  HostPortClose,
  HostPortOpen,
  HostPortOpened,
  LinkLost,
} from '../../../protocol/messages/network.ts';
import { noteGone } from './dead-ends.ts';
import { addressText, type Subnet } from './ipv4.ts';
import type { AddressNote, NetworkSelf, PodAttachment } from './state.ts';

const subnetFile = 'subnet.env';
const lastAddressFile = 'last_reserved_ip.0';
const attachmentPrefix = 'sandbox/';

/** Reads what was stored before a restart. */
export function restoreAttachments({ state, disk }: NetworkSelf): void {
  const [podCIDR] = disk.read(subnetFile) as readonly string[];
  if (podCIDR !== undefined) state.podCIDR = podCIDR;
  state.lastAddress = Number(disk.read(lastAddressFile)[0] ?? 0);
  for (const file of disk.files()) {
    if (file.startsWith(attachmentPrefix)) addToIndexes(state, disk.read(file)[0] as PodAttachment);
  }
}

/** Stores the subnet, so that the node can assign addresses while the API server is down. */
export function writeSubnet({ state, disk }: NetworkSelf): void {
  disk.replace(subnetFile, [state.podCIDR]);
  disk.sync();
}

function addToIndexes(state: NetworkSelf['state'], attachment: PodAttachment): void {
  state.attachments.set(attachment.sandboxId, attachment);
  if (!attachment.hostNetwork) state.pods.set(attachment.ip, attachment);
  for (const address of attachment.addresses ?? []) {
    state.bound ??= new Map();
    state.bound.set(address, attachment.pause);
  }
  for (const [hostPort, port] of attachment.hostPorts) {
    state.hostPorts.set(hostPort, { sandboxId: attachment.sandboxId, port });
  }
}

function storeAttachment(self: NetworkSelf, attachment: PodAttachment): void {
  addToIndexes(self.state, attachment);
  self.disk.replace(attachmentPrefix + attachment.sandboxId, [attachment]);
}

/** Attaches a pod, and replies when this is on disk. A repeated request returns the same address. */
export function attachPod(self: NetworkSelf, request: AddressAllocate): void {
  const { state } = self;
  const { sandboxId } = request.body;
  const attachment = state.attachments.get(sandboxId) ?? createAttachment(self, request.body);
  if (typeof attachment === 'string') {
    self.reply<AddressRefused>(request, 'address.refused', { message: attachment });
    return;
  }
  storeAttachment(self, attachment);
  self.disk.sync({ question: request });
}

function createAttachment(
  self: NetworkSelf,
  { sandboxId, podUid, pause, hostNetwork }: AddressAllocate['body'],
): PodAttachment | string {
  const { state } = self;
  if (state.released.has(sandboxId)) return `sandbox "${sandboxId}" is gone`;
  const attachment: PodAttachment = {
    sandboxId,
    podUid,
    pause,
    hostNetwork,
    ip: state.input.nodeIP,
    hostPorts: [],
    isUp: true,
  };
  if (hostNetwork) return attachment;
  if (state.subnet === undefined) return noSubnetMessage;
  const choice = chooseAddress(state.subnet, state.lastAddress, (ip) => state.pods.has(ip));
  if ('message' in choice) return `plugin type="flannel" failed (add): failed to delegate add: ${choice.message}`;
  state.lastAddress = choice.number;
  self.disk.replace(lastAddressFile, [choice.number]);
  return { ...attachment, ip: choice.ip };
}

/** flannel's message for a node that has no subnet yet. */
export const noSubnetMessage =
  'plugin type="flannel" failed (add): loadFlannelSubnetEnv failed: ' +
  'open /run/flannel/subnet.env: no such file or directory';

/** Replies with the address after the attachment was written to disk. */
export function replyAddress(self: NetworkSelf, { question }: AddressNote): void {
  const attachment = self.state.attachments.get(question.body.sandboxId);
  if (attachment === undefined) return;
  // Lookups pass the node's network too, so that policies apply to them.
  self.reply<AddressAllocated>(question, 'address.allocated', { ip: attachment.ip, dns: self.address });
}

/** Refuses an address that could not be stored, since it might be assigned twice. */
export function refuseUnstoredAddress(self: NetworkSelf, note: AddressNote | undefined, reason: string): void {
  const question = note?.question;
  if (question === undefined) return;
  removeAttachment(self, question.body.sandboxId);
  const message = `plugin type="flannel" failed (add): failed to delegate add: ${reason}`;
  self.reply<AddressRefused>(question, 'address.refused', { message });
}

/** Detaches a pod and releases its address. */
export function detachPod(self: NetworkSelf, request: AddressRelease): void {
  const { sandboxId } = request.body;
  removeAttachment(self, sandboxId);
  rememberReleased(self.state.released, sandboxId);
  self.reply<AddressReleased>(request, 'address.released', { sandboxId });
}

const maxReleased = 256;

function rememberReleased(released: Set<string>, sandboxId: string): void {
  released.add(sandboxId);
  for (const oldest of released) {
    if (released.size <= maxReleased) return;
    released.delete(oldest);
  }
}

function removeAttachment(self: NetworkSelf, sandboxId: string): void {
  const { state, disk } = self;
  const attachment = state.attachments.get(sandboxId);
  if (attachment === undefined) return;
  removeFromIndexes(state, attachment);
  if (attachment.isUp && !attachment.hostNetwork) noteGone(self, attachment.ip);
  state.attachments.delete(sandboxId);
  disk.remove(attachmentPrefix + sandboxId);
  disk.sync();
}

function removeFromIndexes(state: NetworkSelf['state'], attachment: PodAttachment): void {
  const { sandboxId, ip, hostPorts } = attachment;
  if (state.pods.get(ip)?.sandboxId === sandboxId) state.pods.delete(ip);
  for (const address of attachment.addresses ?? [])
    if (state.bound?.get(address) === attachment.pause) state.bound.delete(address);
  for (const [hostPort] of hostPorts) {
    if (state.hostPorts.get(hostPort)?.sandboxId === sandboxId) state.hostPorts.delete(hostPort);
  }
}

/** Marks a pod's link as down. Its address stays reserved until it is released. */
export function handleLinkDown(self: NetworkSelf, { body }: LinkLost): void {
  const attachment = self.state.attachments.get(body.sandboxId);
  if (attachment === undefined) return;
  removeFromIndexes(self.state, attachment);
  if (!attachment.hostNetwork) noteGone(self, attachment.ip);
  storeAttachment(self, { ...attachment, isUp: false, hostPorts: [], ...(attachment.addresses && { addresses: [] }) });
  self.disk.sync();
}

/** Forwards a port of the node to a pod. */
export function openHostPort(self: NetworkSelf, event: HostPortOpen): void {
  const { sandboxId, hostPort, port } = event.body;
  self.reply<HostPortOpened>(event, 'host-port.opened', { hostPort });
  changeHostPorts(self, sandboxId, [hostPort], [[hostPort, port]]);
}

/** Stops forwarding ports of the node to a pod. */
export function closeHostPorts(self: NetworkSelf, { body }: HostPortClose): void {
  changeHostPorts(self, body.sandboxId, body.hostPorts, []);
}

/** Sets the addresses that a pod adds to the node. Only one on the host network can. */
export function bindAddresses(self: NetworkSelf, { body: { pause, addresses } }: AddressesBind): void {
  const attachment = [...self.state.attachments.values()].find((one) => one.pause === pause && one.isUp);
  if (!attachment?.hostNetwork) return;
  removeFromIndexes(self.state, attachment);
  storeAttachment(self, { ...attachment, addresses });
  self.disk.sync();
}

function changeHostPorts(
  self: NetworkSelf,
  sandboxId: string,
  removed: readonly HostPort[],
  added: PodAttachment['hostPorts'],
): void {
  const attachment = self.state.attachments.get(sandboxId);
  if (attachment === undefined) return;
  removeFromIndexes(self.state, attachment);
  const hostPorts = [...attachment.hostPorts.filter(([hostPort]) => !removed.includes(hostPort)), ...added];
  storeAttachment(self, { ...attachment, hostPorts });
  self.disk.sync();
}

/** The chosen address, or host-local's message if there is none. */
type AddressChoice = { ip: string; number: number } | { message: string };

/**
 * Returns the next free address after the last one, so that a released address stays unused as long as possible (the
 * CNI plug-in host-local).
 *
 * Reserved are the network's address (the first one), the gateway's (the second) and the broadcast address (the last).
 */
export function chooseAddress(subnet: Subnet, last: number, isTaken: (ip: string) => boolean): AddressChoice {
  const gateway = subnet.base + 1;
  const end = subnet.base + 2 ** (32 - subnet.bits) - 2;
  const count = end - gateway;
  const from = last > gateway && last <= end ? last - gateway : 0;
  for (let step = 0; step < count; step++) {
    const number = gateway + 1 + ((from + step) % count);
    const ip = addressText(number);
    if (!isTaken(ip)) return { ip, number };
  }
  const range = `${addressText(gateway)}-${addressText(end)}`;
  return { message: `failed to allocate for range 0: no IP addresses available in range set: ${range}` };
}
