/** `kubectl run -it`: waits for the new pod, and connects the terminal with it. */

import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { type JsonFields, pathOf } from '../../../protocol/kubernetes/kubectl/requests.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { textOf, textsOf } from '../api/rest-client.ts';
import type { Invocation } from '../invocation.ts';
import { runSession } from '../pods/sessions.ts';
import { FollowTimeout, followObject } from '../resources/follow-object.ts';
import type { SelectedObject } from '../resources/select-objects.ts';
import { createObject } from '../resources/write-objects.ts';

/** A call of `kubectl run`, with the flags that are read here. */
type RunCall = Invocation & {
  readonly flags: Readonly<Record<'rm' | 'quiet' | 'stdin' | 'tty', boolean> & { 'pod-running-timeout': number }>;
};

/** Creates a pod and talks with it until it ends. With `--rm` it is deleted then, also after Ctrl-C. */
export async function talkWithPod(call: RunCall, object: JsonFields): Promise<void> {
  const mapping = await call.discovery.find(call.client, 'pods');
  const { name } = object.metadata;
  const one = { mapping, namespace: call.namespace, name, object };
  await createObject(call, one, 'kubectl-run');
  try {
    await attach(call, one);
  } finally {
    if (call.flags.rm) await remove(call, one);
  }
}

async function attach(call: RunCall, one: SelectedObject): Promise<void> {
  const pod = await podWhen(call, one, call.flags['pod-running-timeout'], ({ phase }) => phase !== 'Pending');
  if (isOver(pod.status)) await streamLog(call, one);
  else {
    if (!call.flags.quiet) call.warn("If you don't see a command prompt, try pressing enter.");
    const { stdin, tty } = call.flags;
    const request = { container: one.name, hasInput: stdin, isTerminal: tty, command: [] };
    try {
      await runSession(call, pod as unknown as Pod, 'attach', request);
    } catch (error) {
      // A short command may have ended already.
      if (call.signal.aborted || !(error instanceof CommandError) || error.message === '') throw error;
      const reason = `couldn't attach to pod/${one.name}, falling back to streaming logs: ${error.message}`;
      call.warn(`warning: ${reason}`);
      await streamLog(call, one);
    }
  }
  if (pod.spec.restartPolicy === 'Always') return;
  const ended = await podWhen(call, one, call.flags['pod-running-timeout'], isOver);
  const { exitCode = 0, reason = '', message = '' } = ended.status.containerStatuses?.[0]?.state?.terminated ?? {};
  if (exitCode === 0) return;
  call.writeError(`pod ${one.namespace}/${one.name} terminated (${reason})\n${message}`);
  throw new CommandError('', exitCode);
}

async function streamLog(call: RunCall, { mapping, namespace, name }: SelectedObject): Promise<void> {
  const response = await call.client.respond('GET', pathOf(mapping, namespace, name, 'log'), {
    query: { follow: true },
  });
  if (typeof response.body === 'string' || response.body instanceof Uint8Array) call.write(await textOf(response));
  else for await (const text of textsOf(response.body)) call.write(text);
}

function isOver({ phase }: JsonFields): boolean {
  return phase === 'Succeeded' || phase === 'Failed';
}

async function podWhen(
  call: RunCall,
  one: SelectedObject,
  timeout: number,
  isReached: (status: JsonFields) => boolean,
): Promise<JsonFields> {
  try {
    for await (const pod of followObject(call, one, timeout)) {
      if (pod === undefined) throw new CommandError(`pods "${one.name}" not found`);
      if (isReached(pod.status)) return pod;
    }
  } catch (error) {
    throw error instanceof FollowTimeout ? new CommandError('timed out waiting for the condition') : error;
  }
  return one.object;
}

/** Deletes the pod by a request that Ctrl-C does not end. */
async function remove(call: RunCall, { mapping, namespace, name }: SelectedObject): Promise<void> {
  const { signal } = new AbortController();
  const body = { kind: 'DeleteOptions', apiVersion: 'v1', propagationPolicy: 'Background' };
  await call.client.request('DELETE', pathOf(mapping, namespace, name), { body, signal });
  call.print(`pod "${name}" deleted`);
}
