/**
 * The public DRA example driver (kubernetes-sigs/dra-example-driver), which pretends to have devices. Containers see them
 * in their environment.
 */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import type { ExampleDriver, PreparedDevice } from '../../../../protocol/messages/device-plugin.ts';
import type { ResourceClaim } from '../../../node/pod/claims/claimed-devices.ts';
import { type AllocatedDevice, type DriverKind, devicesOfClaim } from '../driver-kind.ts';
import { gpuProfile } from './gpu-profile.ts';
import { cpuProfile, netProfile } from './other-profiles.ts';
import { countSetting, type ExampleProfile, type Settings } from './settings.ts';

const profiles: Readonly<Record<string, ExampleProfile>> = { gpu: gpuProfile, net: netProfile, cpu: cpuProfile };

const profileName = ({ DEVICE_PROFILE }: Settings) => DEVICE_PROFILE || 'gpu';
const profileOf = (settings: Settings) => profiles[profileName(settings)] ?? gpuProfile;

/** Eight times what the API takes in one ResourceSlice. */
const maxDevices = 1024;

/** Returns why the driver does not start with these settings. */
export function settingsError(settings: Settings): string | undefined {
  const name = profileName(settings);
  if (!Object.hasOwn(profiles, name))
    return `Error: invalid device profile "${name}", valid profiles are ["gpu" "cpu" "net"]`;
  const setting = name === 'cpu' ? 'CPU_NUMA_NODES' : 'NUM_DEVICES';
  const parts = name === 'gpu' ? countSetting(settings, 'GPU_PARTITIONS', 0) : 0;
  const count = countSetting(settings, setting, 8) * (parts + 1);
  if (count <= maxDevices) return undefined;
  const lower = parts === 0 ? setting : `${setting} or GPU_PARTITIONS`;
  return `Error: Troupe simulates at most ${maxDevices} devices on a node, not ${count}: lower ${lower}`;
}

const nameOf = ({ settings }: ExampleDriver) => settings.DRIVER_NAME || `${profileName(settings)}.example.com`;

export const exampleDriver: DriverKind<ExampleDriver> = {
  nameOf,

  slicesOf({ settings }, node, broken) {
    return profileOf(settings)
      .slicesOf(settings, node)
      .map(({ devices, ...rest }) => ({
        ...rest,
        ...(devices !== undefined && {
          devices: devices.map((device) => {
            const taint = broken.get(device.name);
            return taint === undefined ? device : { ...device, taints: [taint] };
          }),
        }),
      }));
  },

  reportOf(driver, node, broken) {
    const devices = exampleDriver.slicesOf(driver, node, broken).flatMap((slice) => slice.devices ?? []);
    return { devices: devices.map(({ name, taints }) => ({ id: name, isHealthy: taints === undefined })) };
  },

  prepare(driver, node, claim) {
    const driverName = nameOf(driver);
    const profile = profileOf(driver.settings);
    const known = exampleDriver.reportOf(driver, node, new Map()).devices;
    const results = devicesOfClaim(claim, driverName);
    const hasAdminAccess = claim.status?.allocation?.devices?.results?.some(({ adminAccess }) => adminAccess === true);
    const common = { KUBERNETES_NODE_NAME: node, DRA_RESOURCE_DRIVER_NAME: driverName };
    const devices: PreparedDevice[] = [];
    for (const result of results) {
      if (!known.some(({ id }) => id === result.device))
        return failed(claim, `requested device is not allocatable: ${result.device}`);
      const variables = profile.variablesOf(result, configFor(claim, result, driverName));
      if (typeof variables === 'string') return failed(claim, `error applying config: ${variables}`);
      const key = result.device.replaceAll(/[^a-zA-Z0-9]+/g, '_').toUpperCase();
      const env = {
        ...common,
        [`${profileName(driver.settings).toUpperCase()}_DEVICE_${key}_RESOURCE_CLAIM`]: claim.metadata.uid ?? '',
        DRA_ADMIN_ACCESS: String(hasAdminAccess === true),
        ...variables,
      };
      const id = `k8s.${driverName}/${profileName(driver.settings)}=common`;
      devices.push({ id, pool: result.pool, device: result.device, requests: [result.request], edits: { env } });
    }
    return { devices };
  },
};

function failed({ metadata }: ResourceClaim, reason: string): { error: string } {
  return { error: `error preparing devices for claim ${metadata.uid}: prepare failed: ${reason}` };
}

/** Returns the configuration for a device: the last one that is for its request; those of the claim come after its class. */
function configFor({ status }: ResourceClaim, { request }: AllocatedDevice, driver: string): unknown {
  const configs = status?.allocation?.devices?.config ?? [];
  const isMeant = ({ opaque, requests = [] }: resourcev1.DeviceAllocationConfiguration) =>
    opaque?.driver === driver && (requests.length === 0 || requests.includes(request));
  const ofSource = (source: string) => configs.filter((config) => config.source === source && isMeant(config));
  return [...ofSource('FromClass'), ...ofSource('FromClaim')].at(-1)?.opaque?.parameters;
}
