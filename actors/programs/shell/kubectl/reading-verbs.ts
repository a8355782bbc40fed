/** The verbs of kubectl in a pod that read or wait. */

import { describeProgress, readCondition } from '../../../../protocol/kubernetes/kubectl/conditions.ts';
import { CommandError } from '../../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import {
  objectPrinter,
  objectReference,
  tableFormats,
} from '../../../../protocol/kubernetes/kubectl/printing/object-printer.ts';
import { sortByField } from '../../../../protocol/kubernetes/kubectl/printing/sort-objects.ts';
import { TabWriter } from '../../../../protocol/kubernetes/kubectl/printing/tab-writer.ts';
import { TablePrinter, tableAccept } from '../../../../protocol/kubernetes/kubectl/printing/table-printer.ts';
import { type JsonFields, pathOf } from '../../../../protocol/kubernetes/kubectl/requests.ts';
import { releaseOf } from '../../../../protocol/versions.ts';
import { type PodCall, UnsimulatedUse } from './pod-call.ts';
import {
  itemsOf,
  type KubectlTarget,
  kindNamed,
  namedTargets,
  readTarget,
  singleTargets,
  unlessMissing,
} from './targets.ts';

function get(call: PodCall): void {
  const { flags } = call;
  const isTable = flags.output === 'wide' || flags.output + flags.template === '';
  if (flags.watch || (isTable && flags['sort-by'])) throw new UnsimulatedUse(flags.watch ? '--watch' : '--sort-by');
  if (flags.raw) {
    call.write(call.text('GET', flags.raw));
    return;
  }
  const targets = namedTargets(call);
  const read = (target: KubectlTarget) => {
    const send = () => readTarget(call, target, isTable ? tableAccept : undefined);
    return flags['ignore-not-found'] ? unlessMissing(send) : send();
  };
  if (isTable) printTables(call, targets, read);
  else {
    const print = objectPrinter(call, tableFormats)!;
    const found = targets.flatMap((target) => {
      const object = read(target);
      return object === undefined ? [] : target.name ? [object] : itemsOf(target, object);
    });
    if (found.length === 0 && flags['ignore-not-found']) return;
    const items = flags['sort-by'] ? sortByField(found, flags['sort-by'], (item) => item) : found;
    const isSingle = targets.length === 1 && targets[0]?.name;
    call.write(
      print(isSingle ? items[0]! : { apiVersion: 'v1', items, kind: 'List', metadata: { resourceVersion: '' } }),
    );
  }
}

function printTables(
  call: PodCall,
  targets: readonly KubectlTarget[],
  read: (target: KubectlTarget) => JsonFields | undefined,
): void {
  const { flags } = call;
  const kinds = [...new Set(targets.map(({ kind }) => kind))];
  let count = 0;
  call.forEach(kinds, (kind) => {
    const writer = new TabWriter((text) => call.write(count++ > 0 && !flags['no-headers'] ? `\n${text}` : text));
    const printer = new TablePrinter({
      hidesHeaders: flags['no-headers'],
      isWide: flags.output === 'wide',
      showsLabels: flags['show-labels'],
      labelColumns: [],
      showsNamespace: flags['all-namespaces'] && kind.namespaced,
      ...(kinds.length > 1 && { kind }),
    });
    try {
      call.forEach(
        targets.filter((one) => one.kind === kind),
        (target) => printer.print(read(target) ?? {}, writer),
      );
    } catch (error) {
      if (error instanceof CommandError) writer.flush();
      throw error;
    }
    writer.flush();
  });
  const [{ kind, namespace }] = targets as [KubectlTarget];
  if (count === 0 && !flags['ignore-not-found'])
    call.write(`No resources found${kind.namespaced && namespace ? ` in ${namespace} namespace.` : ''}\n`, 'stderr');
}

/** Reads an object by a list. kubectl lists and watches it, and so needs more than the permission `get`. */
function follow(call: PodCall, target: KubectlTarget): JsonFields | undefined {
  const query = { fieldSelector: `metadata.name=${target.name}` };
  return itemsOf(target, call.request('GET', pathOf(target.kind, target.namespace), { query }))[0];
}

const timedOut = 'timed out waiting for the condition';

function wait(call: PodCall): void {
  const { flags, given } = call;
  const [goal = '', ...more] = flags.for;
  if (more.length > 0) throw new UnsimulatedUse('with several --for');
  // A timeout of 0 looks once, and a negative one waits for a week.
  const timeoutMs = !given.has('timeout') ? 30_000 : flags.timeout < 0 ? 604_800_000 : flags.timeout || 1e-6;
  const isMet = goal === 'delete' || goal === 'create' ? undefined : readCondition(goal);
  if (
    goal === 'create' &&
    !call.poll(() => singleTargets(call).some((one) => unlessMissing(() => readTarget(call, one))), timeoutMs)
  )
    throw new CommandError(timedOut);
  const targets = singleTargets(call);
  if (targets.length === 0 && goal !== 'delete') throw new CommandError('no matching resources found');
  call.forEach(targets, (target) => {
    const read = () => (target.source === undefined && target.object) || readTarget(call, target);
    const first = goal === 'delete' ? unlessMissing(read) : read();
    if (first === undefined) return;
    const holds = () => {
      const object = follow(call, target);
      return goal === 'delete'
        ? object?.metadata.uid !== first.metadata.uid
        : object !== undefined && (isMet?.(object) ?? true);
    };
    if (!call.poll(holds, timeoutMs)) throw new CommandError(`${timedOut} on ${target.kind.resource}/${target.name}`);
    call.write(`${objectReference(first)} condition met\n`);
  });
}

function rolloutStatus(call: PodCall): void {
  call.forEach(singleTargets(call, true), (target) => {
    const describe = describeProgress[readTarget(call, target).kind];
    if (describe === undefined) throw new CommandError(`no status viewer has been implemented for ${target.kind.kind}`);
    const isOver = () => {
      const object = follow(call, target);
      if (object === undefined) throw new CommandError('object has been deleted');
      const [line, isDone] = describe(object, 0);
      call.printProgress(line);
      return isDone || (call.given.has('watch') && !call.flags.watch);
    };
    if (!call.poll(isOver, call.flags.timeout)) throw new CommandError(timedOut);
  });
}

function canI(call: PodCall): void {
  const [verb, what = ''] = call.args;
  const [type = '', name] = what.split('/');
  const { group, resource } = type === '' || type === '*' ? { group: type, resource: type } : kindNamed(call, type);
  const { subresource, quiet } = call.flags;
  const namespace = call.flags['all-namespaces'] ? '' : call.namespace;
  const spec =
    type === ''
      ? { nonResourceAttributes: { verb, path: what } }
      : { resourceAttributes: { verb, group, resource, subresource, name, namespace } };
  const body = { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', spec };
  const { allowed } = call.request('POST', '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews', { body }).status;
  if (!quiet) call.write(allowed ? 'yes\n' : 'no\n');
  if (!allowed) throw new CommandError('');
}

function version(call: PodCall): void {
  if (call.flags.output) throw new UnsimulatedUse('--output');
  call.write(`Client Version: ${releaseOf()}\n`);
  if (!call.flags.client) call.write(`Server Version: ${call.request('GET', '/version').gitVersion}\n`);
}

export const readingVerbs = { get, wait, 'rollout status': rolloutStatus, 'auth can-i': canI, version };
