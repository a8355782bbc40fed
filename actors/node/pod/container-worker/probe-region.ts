/** The regions of a container worker's statechart that run its probes. */

import type { ProbeKind } from './probes.ts';

/**
 * Returns the region of a probe. The probe starts when `startEvent` is raised:
 *
 *   waiting ─► delaying ─► trying ─► judging ─► resting ─► trying ...      each time at a tick of its period
 *      └─ no such probe ─► off ◄── decided ────┘
 */
export function probeRegion<const Kind extends ProbeKind>(kind: Kind, startEvent: 'start.listed' | 'startup.passed') {
  const params = { kind };
  return {
    initial: 'waiting',
    states: {
      waiting: {
        on: { [startEvent]: [{ guard: { type: 'hasProbe', params }, target: 'delaying' }, { target: 'off' }] },
      },
      delaying: { entry: { type: 'startTicks', params }, after: { [`${kind}Delay`]: 'trying' } },
      ...attemptStates(kind),
      off: { entry: { type: 'finishProbe', params } },
    },
  } as const;
}

/** The readiness probe of a container that stops. It goes on until the container has ended, as in the kubelet. */
export const stoppingReadiness = {
  initial: 'choosing',
  states: {
    choosing: { always: [{ guard: 'isReadinessProbed', target: 'delaying' }, { target: 'off' }] },
    delaying: { after: { readinessDelay: 'trying' } },
    ...attemptStates('readiness'),
    off: {},
  },
} as const;

function attemptStates<const Kind extends ProbeKind>(kind: Kind) {
  const params = { kind };
  const handleResult = {
    guard: { type: 'answersProbe', params },
    actions: { type: 'handleProbeResult', params },
    target: 'judging',
  } as const;
  return {
    trying: {
      entry: { type: 'tryProbe', params },
      on: {
        'container.execed': handleResult,
        'cri.refused': handleResult,
        'request.expired': handleResult,
        'packet.forward': [
          { guard: { type: 'acceptsProbe', params }, actions: { type: 'sendProbeRequest', params } },
          { guard: { type: 'redirectsProbe', params }, actions: { type: 'followRedirect', params } },
          handleResult,
        ],
      },
      after: { [`${kind}Timeout`]: { actions: { type: 'handleProbeTimeout', params }, target: 'judging' } },
    },
    judging: {
      entry: { type: 'evaluateProbe', params },
      always: [{ guard: { type: 'isDecided', params }, target: 'off' }, { target: 'resting' }],
    },
    resting: { after: { [`${kind}Period`]: 'trying' } },
  } as const;
}
