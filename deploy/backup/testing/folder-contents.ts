/** What a cluster would find in a data folder. */

import { readMemberFiles } from '../../../actors/control-plane/etcd/reset.ts';
import { storedVolumes } from '../../../protocol/messages/volume-log.ts';
import { whileLocked } from '../surviving-folder.ts';

/** Opens a folder as a start does, and returns its values and volumes. */
export function contentsOf(path: string) {
  return whileLocked(path, (folder) => {
    const etcd = readMemberFiles(folder.etcd(0).contents());
    if ('corrupt' in etcd) throw new Error(etcd.corrupt);
    const values = [...etcd.store.mvcc.histories.values()].map(({ head }) => [head.key, head.value]);
    const volumes = [...folder.volumes().contents()].map(([name, records]) => [name, storedVolumes(records)]);
    const hasDescription = folder.readDescription() !== undefined;
    return { hasDescription, values, volumes: Object.fromEntries(volumes), key: folder.readKey('ca.key') };
  });
}
