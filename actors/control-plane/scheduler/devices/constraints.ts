/** The constraints of a claim: attributes in which all of its devices must agree, or differ. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import { ownField } from '../../../../protocol/copy-object.ts';
import type { SliceDevice } from './slice-devices.ts';

/** The name of a request, and of the alternative that is tried. */
export interface RequestName {
  readonly request: string;
  readonly alternative: string | undefined;
}

/** A constraint, with the devices that were chosen so far. */
export interface Constraint {
  /** Adds a device. Returns false if the constraint does not allow it. */
  add(name: RequestName, device: SliceDevice): boolean;
  /** Takes back a device that was added. */
  remove(name: RequestName): void;
}

/** Makes a constraint without devices. */
export function makeConstraint(constraint: resourcev1.DeviceConstraint): Constraint {
  const { requests = [], matchAttribute, distinctAttribute } = constraint;
  const concerns = ({ request, alternative }: RequestName) =>
    requests.length === 0 ||
    requests.includes(request) ||
    (alternative !== undefined && requests.includes(`${request}/${alternative}`));
  const inner = matchAttribute === undefined ? distinct(distinctAttribute ?? '') : match(matchAttribute);
  return {
    add: (name, device) => !concerns(name) || inner.add(name, device),
    remove: (name) => {
      if (concerns(name)) inner.remove(name);
    },
  };
}

function match(attribute: string): Constraint {
  let common: string | undefined;
  let count = 0;
  return {
    add(_name, device) {
      const value = attributeOf(device, attribute);
      if (value === undefined || (count > 0 && value !== common)) return false;
      common = value;
      count += 1;
      return true;
    },
    remove() {
      count -= 1;
    },
  };
}

/** As in Kubernetes, the devices of one request are not compared with each other but for the last one. */
function distinct(attribute: string): Constraint {
  const values = new Map<string, string>();
  let count = 0;
  return {
    add({ request }, device) {
      const value = attributeOf(device, attribute);
      if (value === undefined || (count > 0 && [...values.values()].includes(value))) return false;
      values.set(request, value);
      count += 1;
      return true;
    },
    remove({ request }) {
      values.delete(request);
      count -= 1;
    },
  };
}

/** Returns the type and the value of an attribute. A name in the driver's own domain may lack the domain. */
function attributeOf({ slice, device: { attributes = {} } }: SliceDevice, name: string): string | undefined {
  const domain = `${slice.spec.driver}/`;
  const attribute =
    ownField(attributes, name) ??
    (name.startsWith(domain) ? ownField(attributes, name.slice(domain.length)) : undefined);
  return attribute === undefined ? undefined : JSON.stringify(attribute);
}
