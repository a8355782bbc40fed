/** The order of the experiments on the start page. */

import type { StoryTitle } from '../../site/shipped-list.ts';

/** The themes in their order. Others follow at the end. */
const order = [
  'Nodes and zones',
  'Your own programs',
  'The control plane',
  'Published outages',
  'Reported bugs of Kubernetes',
  'Random faults',
];

/** Groups experiments by their themes. A theme without experiments is left out. */
export function experimentThemes(all: readonly StoryTitle[]): { theme: string; shipped: readonly StoryTitle[] }[] {
  const themes = [...new Set([...order, ...all.map(({ theme }) => theme)])];
  return themes.flatMap((theme) => {
    const shipped = all.filter((one) => one.theme === theme);
    return shipped.length === 0 ? [] : { theme, shipped };
  });
}
