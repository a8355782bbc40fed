import { describe, expect, it } from 'vitest';
import { healthChecks, healthPaths, healthResponse } from './health.ts';

const well = healthChecks({ isSynced: true, isDraining: false });
const withoutEtcd = healthChecks({ etcd: 'context deadline exceeded', isSynced: true, isDraining: false });
const draining = healthChecks({ isSynced: true, isDraining: true });

const ask = (url: string, checks = well) => {
  const { pathname, searchParams } = new URL(url, 'https://host');
  return healthResponse(pathname, searchParams, checks);
};

describe('a health endpoint', () => {
  it('answers `ok` if all checks pass', () => {
    for (const path of ['/healthz', '/livez', '/readyz']) expect(ask(path)).toMatchObject({ status: 200, body: 'ok' });
  });

  it('names every check with `verbose`', () => {
    const body = String(ask('/readyz?verbose')?.body);
    expect(body).toMatch(/^\[\+\]ping ok\n\[\+\]log ok\n\[\+\]etcd ok\n/);
    expect(body).toMatch(/\n\[\+\]poststarthook\/rbac\/bootstrap-roles ok\n/);
    expect(body).toMatch(/\n\[\+\]shutdown ok\nreadyz check passed\n$/);
    expect(String(ask('/livez?verbose')?.body)).not.toContain('shutdown');
  });

  it('names every check if one fails, but withholds the reason', () => {
    const response = ask('/healthz', withoutEtcd);
    expect(response?.status).toBe(500);
    expect(response?.body).toContain('[-]etcd failed: reason withheld\n');
    expect(response?.body).toMatch(/\nhealthz check failed\n$/);
  });

  it('shows the reason at the path of the check', () => {
    expect(ask('/readyz/etcd', withoutEtcd)).toMatchObject({
      status: 500,
      body: 'internal server error: context deadline exceeded\n',
    });
    expect(ask('/readyz/etcd')).toMatchObject({ status: 200, body: 'ok' });
    expect(ask('/readyz/nothing')).toBeUndefined();
    expect(ask('/healthzz')).toBeUndefined();
  });

  it('leaves out excluded checks', () => {
    expect(ask('/readyz?exclude=etcd&exclude=etcd-readiness', withoutEtcd)?.body).toBe('ok');
    const body = String(ask('/readyz?verbose&exclude=etcd&exclude=nothing')?.body);
    expect(body).toContain('[+]etcd excluded: ok\n');
    expect(body).toContain('warn: some health checks cannot be excluded: no matches for "nothing"\n');
  });

  it('reports a draining server as live, but not ready', () => {
    expect(ask('/livez', draining)?.status).toBe(200);
    expect(ask('/readyz', draining)?.status).toBe(500);
  });

  it('has a path for each check', () => {
    for (const path of healthPaths(well)) expect([path, ask(path)?.status]).toEqual([path, 200]);
  });
});
