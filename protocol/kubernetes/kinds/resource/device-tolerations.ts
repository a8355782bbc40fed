/** The taints of devices, and the tolerations of requests. */

import type * as resourcev1 from '../../../api-types/resource-v1.ts';

/** Returns whether a toleration accepts a taint. Without an effect or a key, it accepts any. */
export function isTolerated(taint: resourcev1.DeviceTaint, toleration: resourcev1.DeviceToleration): boolean {
  const { effect, key, operator = 'Equal', value = '' } = toleration;
  if (effect && effect !== taint.effect) return false;
  if (key && key !== taint.key) return false;
  return operator === 'Exists' || (operator === 'Equal' && value === (taint.value ?? ''));
}
