/** The fake network cards and processors of the DRA example driver (`internal/profiles/net` and `cpu`). */

import { byteCount } from '../../../../protocol/kubernetes/quantity.ts';
import { deviceUuid } from '../nvidia/gpus.ts';
import { countSetting, type ExampleProfile } from './settings.ts';

const bandwidth = {
  value: '100G',
  requestPolicy: { default: '1G', validRange: { min: '100M', max: '100G', step: '1M' } },
};

export const netProfile: ExampleProfile = {
  slicesOf(settings, node) {
    const devices = Array.from({ length: countSetting(settings, 'NUM_DEVICES', 8) }, (_, i) => ({
      name: `nic-${i}`,
      allowMultipleAllocations: true,
      attributes: {
        index: { int: i },
        uuid: { string: `net-${deviceUuid([node, 'net', i])}` },
        model: { string: 'LATEST-NET-MODEL' },
        driverVersion: { version: '1.0.0' },
      },
      capacity: {
        vfs: { value: '100', requestPolicy: { default: '1', validValues: ['1'] } },
        ingressBandwidth: bandwidth,
        egressBandwidth: bandwidth,
      },
    }));
    return [{ devices }];
  },

  variablesOf({ device, consumedCapacity = {} }, config) {
    const { kind = 'NetConfig', bwBurst = {} } = (config ?? {}) as { kind?: string; bwBurst?: Record<string, number> };
    if (kind !== 'NetConfig') return 'runtime object is not a recognized configuration';
    const name = `NET_DEVICE_${device.slice(4)}`;
    const variables: Record<string, string> = {};
    for (const way of ['ingress', 'egress'] as const) {
      const burst = bwBurst[`${way}Burst`] ?? 0;
      const rate = consumedCapacity[`${way}Bandwidth`];
      if (burst > 0) variables[`${name}_${way.toUpperCase()}_BURST`] = String(burst);
      if (rate !== undefined) variables[`${name}_${way.toUpperCase()}_RATE`] = String(byteCount(rate));
    }
    return variables;
  },
};

export const cpuProfile: ExampleProfile = {
  slicesOf(settings) {
    const capacityKey = cpuCapacity(settings.DRIVER_NAME);
    const value = String(countSetting(settings, 'CPUS_PER_NUMA_NODE', 4));
    const devices = Array.from({ length: countSetting(settings, 'CPU_NUMA_NODES', 8) }, (_, i) => ({
      name: `numa-${i}`,
      allowMultipleAllocations: true,
      attributes: { numaNodeID: { int: i } },
      capacity: { [capacityKey]: { value } },
      nodeAllocatableResourceMappings: { cpu: { capacityKey } },
    }));
    return [{ devices }];
  },

  variablesOf({ device, driver, consumedCapacity = {} }, config) {
    if (config !== undefined) return 'configuration not allowed';
    const name = `CPU_DEVICE_${device.slice(5)}`;
    const consumed = consumedCapacity[cpuCapacity(driver)];
    return { [name]: device, ...(consumed !== undefined && { [`${name}_CONSUMED_CPU`]: consumed }) };
  },
};

function cpuCapacity(driver = 'cpu.example.com'): string {
  return `${driver}/cpu`;
}
