import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { Engine } from '../../engine/engine.ts';
import { failure } from '../../protocol/kubernetes/status.ts';
import type { Requester } from '../../protocol/messages/api.ts';
import { type RequestInfo, requestInfo } from '../../protocol/rest/request-attributes.ts';
import { StatusError } from '../../protocol/rest/status-error.ts';
import { ClusterClient } from '../cluster/cluster-client.ts';
import { requestOf, VirtualGateway } from '../testing/virtual-gateway.ts';
import { Auditor } from './auditor.ts';
import { AuditLogFile } from './log-file.ts';
import {
  type AuditedRequest,
  type AuditPolicy,
  AuditPolicyError,
  decideAudit,
  defaultPolicy,
  parsePolicy,
} from './policy.ts';

// biome-ignore lint/suspicious/noExplicitAny: a test knows what it asked for.
type Line = any;

let requester: Requester | undefined;
let lines: Line[];
let gateway: VirtualGateway;

function open(policy: AuditPolicy) {
  lines = [];
  gateway = new VirtualGateway({
    parts: (link) => ({
      authenticate: () => {
        if (requester === undefined) throw new StatusError(failure.unauthorized());
        return requester;
      },
      auditor: new Auditor({
        policy,
        sink: (line) => {
          lines.push(JSON.parse(Buffer.from(line).toString()));
          return undefined;
        },
        now: () => link.now(),
        makeId: () => `id-${lines.length}`,
      }),
    }),
  });
}

beforeEach(() => {
  requester = { user: { name: 'admin', groups: ['system:masters'] } };
});

const maps = '/api/v1/namespaces/default/configmaps';
const map = (name: string) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { a: 'b' } });

describe('the audit log', () => {
  it('records who did what, and the result', async () => {
    open(defaultPolicy);
    const headers = { 'user-agent': 'kubectl/v1.30', 'x-forwarded-for': '10.0.0.7' };
    const response = await gateway.request('POST', `${maps}?fieldManager=me`, {
      body: map('one'),
      headers,
    });
    expect(response.headers['audit-id']).toBe('id-0');
    const time = expect.stringMatching(/^2026-01-01T00:00:\d\d\.\d{6}Z$/);
    expect(lines).toEqual([
      {
        kind: 'Event',
        apiVersion: 'audit.k8s.io/v1',
        level: 'Metadata',
        auditID: 'id-0',
        stage: 'ResponseComplete',
        requestURI: `${maps}?fieldManager=me`,
        verb: 'create',
        user: { username: 'admin', groups: ['system:masters'] },
        sourceIPs: ['10.0.0.7'],
        userAgent: 'kubectl/v1.30',
        objectRef: { resource: 'configmaps', namespace: 'default', name: 'one', apiVersion: 'v1' },
        responseStatus: { metadata: {}, code: 201 },
        requestReceivedTimestamp: time,
        stageTimestamp: time,
        annotations: { 'authorization.k8s.io/decision': 'allow', 'authorization.k8s.io/reason': '' },
      },
    ]);
  });

  it('has the time at which a request arrived, also when the cluster was quiet before', () => {
    // Regression: the time was that of the last event in the cluster, up to a second earlier.
    let realMs = 0;
    const time = { now: () => realMs, wait: () => () => {}, yield: () => () => {} };
    const engine = new Engine({ seed: 1, definitions: [], wall: { time } });
    const link = new ClusterClient(engine, 'c.gateway', 'host');
    void engine.start();
    const auditor = new Auditor({ policy: defaultPolicy, sink: () => undefined, now: () => link.nowForInput() });
    const info = requestInfo('GET', maps) as RequestInfo;
    realMs += 700;
    const { record } = auditor.begin(requestOf('GET', maps, {}), info, { user: { name: 'admin' } });
    expect(record.receivedMs).toBe(engine.epochMs + 700);
    engine.halt();
  });

  it('records the options of a deletion as the client wrote them', async () => {
    // Regression: a dry run had "dryRun": true, which no reader of such logs knows.
    open({ rules: [{ level: 'Request' }] });
    await gateway.request('POST', maps, { body: map('one') });
    await gateway.request('DELETE', `${maps}/one`, { body: { dryRun: ['All'], propagationPolicy: 'Orphan' } });
    expect(lines.at(-1)?.requestObject).toEqual({
      kind: 'DeleteOptions',
      apiVersion: 'meta.k8s.io/v1',
      dryRun: ['All'],
      propagationPolicy: 'Orphan',
    });
  });

  it('records refusals with the rule and the user, also for unknown users', async () => {
    open(defaultPolicy);
    requester = { user: { name: 'jane' }, impersonated: { name: 'joe' } };
    await gateway.request('DELETE', `${maps}/one`, { headers: { 'audit-id': 'mine' } });
    expect(lines[0]).toMatchObject({
      auditID: 'mine',
      verb: 'delete',
      user: { username: 'jane' },
      impersonatedUser: { username: 'joe' },
      responseStatus: { status: 'Failure', reason: 'Forbidden', code: 403, details: { name: 'joe', kind: 'users' } },
      annotations: { 'authorization.k8s.io/decision': 'forbid', 'authorization.k8s.io/reason': '' },
    });
    requester = { user: { name: 'jane', groups: ['system:authenticated'] } };
    await gateway.request('GET', '/version');
    expect(lines[1]).toMatchObject({
      requestURI: '/version',
      verb: 'get',
      annotations: {
        'authorization.k8s.io/reason':
          'RBAC: allowed by ClusterRoleBinding "system:discovery" of ClusterRole "system:discovery" to Group "system:authenticated"',
      },
    });
    expect(lines[1]).not.toHaveProperty('objectRef');
    requester = undefined;
    await gateway.request('GET', maps, { headers: { authorization: 'Bearer guess' } });
    expect(lines[2]).toMatchObject({
      stage: 'ResponseStarted',
      user: {},
      responseStatus: { message: 'Authentication failed, attempted: bearer', code: 401 },
    });
  });

  it('records when a watch begins and when it ends', async () => {
    open(defaultPolicy);
    await gateway.request('GET', `${maps}?watch=1`);
    expect(lines.map(({ stage, verb }) => [stage, verb])).toEqual([
      ['ResponseStarted', 'watch'],
      ['ResponseComplete', 'watch'],
    ]);
    expect(lines[0].annotations).toEqual({
      'authorization.k8s.io/decision': 'allow',
      'authorization.k8s.io/reason': '',
    });
  });

  it('includes request and response objects as the policy says, without managed fields if it omits them', async () => {
    open({ rules: [{ level: 'RequestResponse', omitManagedFields: true }] });
    await gateway.request('POST', maps, { body: map('one') });
    await gateway.request('PATCH', `${maps}/one`, { body: { data: { c: 'd' } } });
    await gateway.request('GET', maps);
    expect(lines.map(({ stage }) => stage)).toEqual(Array(3).fill(['RequestReceived', 'ResponseComplete']).flat());
    const [, created, , patched, , listed] = lines;
    expect(created.requestObject.data).toEqual({ a: 'b' });
    expect(created.responseObject).toMatchObject({ kind: 'ConfigMap', metadata: { uid: expect.any(String) } });
    expect(created.responseObject.metadata).not.toHaveProperty('managedFields');
    expect(patched.requestObject).toEqual({ data: { c: 'd' } });
    expect(patched.responseObject.data).toEqual({ a: 'b', c: 'd' });
    expect(listed).not.toHaveProperty('requestObject');
    expect(listed.responseObject.items.at(-1).metadata).not.toHaveProperty('managedFields');
  });
});

describe('an audit policy', () => {
  const policy = parsePolicy(`
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: None
    users: [system:kube-proxy]
    verbs: [watch]
    resources: [{ group: "", resources: [endpoints, services] }]
  - level: None
    nonResourceURLs: ["/healthz*", /version]
  - level: Metadata
    resources: [{ group: "", resources: [secrets, "pods/*", "*/token"] }]
    omitStages: [ResponseStarted]
  - level: Request
    userGroups: [ops]
    namespaces: [kube-system]
  - level: RequestResponse
    resources: [{ group: apps }, { group: "", resources: [configmaps], resourceNames: [one] }]
`);
  const about = (resource: string, more: object = {}, verb = 'get', user: object = {}): AuditedRequest => ({
    user: { name: 'jane', ...user },
    verb,
    path: '/x',
    resource: { group: '', version: 'v1', resource, subresource: '', namespace: 'default', name: '', ...more },
  });
  const levelOf = (request: AuditedRequest) => decideAudit(policy, request).level;

  it('applies the first rule that matches', () => {
    expect(levelOf(about('services', {}, 'watch', { name: 'system:kube-proxy' }))).toBe('None');
    expect(levelOf(about('secrets'))).toBe('Metadata');
    expect(levelOf(about('services'))).toBe('None');
    expect(levelOf(about('pods', { subresource: 'log' }))).toBe('Metadata');
    expect(levelOf(about('serviceaccounts', { subresource: 'token' }))).toBe('Metadata');
    expect(levelOf(about('services', { namespace: 'kube-system' }, 'get', { groups: ['ops'] }))).toBe('Request');
    expect(levelOf(about('deployments', { group: 'apps' }))).toBe('RequestResponse');
    expect(levelOf(about('configmaps', { name: 'one' }))).toBe('RequestResponse');
    expect(levelOf(about('configmaps', { name: 'two' }))).toBe('None');
    expect(decideAudit(policy, about('secrets')).omitStages).toEqual(['RequestReceived', 'ResponseStarted']);
  });

  it('distinguishes paths from resources', () => {
    const path = (path: string) => levelOf({ user: undefined, verb: 'get', path });
    expect(path('/healthz/etcd')).toBe('None');
    expect(decideAudit(defaultPolicy, { user: undefined, verb: 'get', path: '/metrics' }).level).toBe('Metadata');
    const only = parsePolicy(
      '{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata, nonResourceURLs: ["/metrics"]}]}',
    );
    expect(decideAudit(only, { user: undefined, verb: 'get', path: '/metrics' }).level).toBe('Metadata');
    expect(decideAudit(only, about('pods')).level).toBe('None');
  });

  it.each([
    ['rules: []', 'it must begin with'],
    ['{apiVersion: audit.k8s.io/v1, kind: Policy}', 'rules: there must be at least one'],
    [
      '{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: All}]}',
      'rules[0].level: must be one of None, Metadata, Request, RequestResponse, not "All"',
    ],
    ['{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: None, user: joe}]}', 'rules[0].user: unknown field'],
    [
      '{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: None, omitStages: [Never]}]}',
      'rules[0].omitStages: must be one of',
    ],
    [
      '{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: None, verbs: get}]}',
      'rules[0].verbs: must be a list',
    ],
    // Regression: such a policy was taken, and then every request failed.
    [
      '{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: None, resources: [{resources: pods}]}]}',
      'rules[0].resources[0].resources must be a list',
    ],
    [
      '{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: None, resources: [pods]}]}',
      'rules[0].resources[0] must be an object',
    ],
    ['{apiVersion: audit.k8s.io/v1, kind: Policy, omitStages: 5, rules: [{level: None}]}', 'omitStages must be a list'],
    ['a: [', 'Flow sequence'],
  ])('is refused with the path of the invalid field: %s', (text, message) => {
    expect(() => parsePolicy(text)).toThrow(AuditPolicyError);
    expect(() => parsePolicy(text)).toThrow(message);
  });
});

describe('an audit log file', () => {
  it('gets one line for each event, after its existing content', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'audit-'));
    const path = join(folder, 'audit.log');
    for (const text of ['one', 'two']) {
      const file = new AuditLogFile(path);
      file.write(Buffer.from(text));
      await file.close();
    }
    expect(readFileSync(path, 'utf8')).toBe('one\ntwo\n');
    rmSync(folder, { recursive: true });
  });

  it('reports at close that it could not be written', async () => {
    const file = new AuditLogFile('/nowhere/at/all/audit.log');
    file.write(Buffer.from('one'));
    await expect(file.close()).rejects.toThrow('/nowhere/at/all does not exist');
  });
});
