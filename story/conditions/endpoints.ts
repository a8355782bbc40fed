/** The condition `endpoints`: how many ready addresses Services have. */

import { splitKey } from '../../protocol/kubernetes/meta.ts';
import { plural } from '../../protocol/text/counts.ts';
import type { CountComparison } from '../format/basic-values.ts';
import { combineResults } from '../invariants/condition-result.ts';
import { slicesResource } from '../play/cluster-view.ts';
import { unservedResult } from '../play/readiness.ts';
import { count, mapSchema } from '../schema/schema-builders.ts';
import { describeComparison, parseComparison, satisfies } from '../value-formats.ts';
import { isSingular } from './counts.ts';
import { type ConditionDefinition, writesTo } from './definition.ts';

export const endpoints: ConditionDefinition<Readonly<Record<string, CountComparison>>> = {
  schema: mapSchema('Services, and how many ready addresses each has.', count('How many.'), {
    minProperties: 1,
    examples: [{ frontend: 3 }],
  }),

  // A Service may come later, or have any name.
  check: () => {},

  describe: (counts) =>
    Object.entries(counts)
      .map(([service, count]) => {
        const noun = isSingular(count) ? 'address' : 'addresses';
        return `Service ${service} has ${describeComparison(count)} ready ${noun}`;
      })
      .join(', and '),

  evaluate({ addresses, isServed }, counts) {
    if (!isServed()) return unservedResult;
    return combineResults(
      Object.entries(counts).map(([service, count]) => {
        const slash = service.indexOf('/');
        const namespace = slash < 0 ? 'default' : service.slice(0, slash);
        const found = addresses.countOf(namespace, service.slice(slash + 1));
        return {
          holds: satisfies(parseComparison(count), found),
          seen: `Service ${service} has ${plural(found, 'address', 'addresses')}`,
        };
      }),
    );
  },

  whyUnchecked({ census }, counts) {
    const services = census.of('services');
    const unknown = Object.keys(counts).find((service) => {
      const { namespace, name } = splitKey(service);
      return !services.some(
        ({ metadata }) => metadata.name === name && metadata.namespace === (namespace || 'default'),
      );
    });
    return unknown && `there never was a Service ${unknown}`;
  },

  ask: (_, counts) =>
    Object.keys(counts).map((service) => {
      const { namespace, name } = splitKey(service);
      return { about: 'objects', kind: 'Service', namespace: namespace || 'default', name };
    }),

  dependencies: () => writesTo(slicesResource),
};
