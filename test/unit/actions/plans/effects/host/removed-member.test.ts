import { hostOf } from '../../../../../support/triage/cluster-evidence.js';
import { test } from '../../../../../support/untimed-test.js';
import { assertChecks } from '../assert-checks.js';
import { checkOnHost } from './example-hosts.js';

test('the return of a removed member is a doubt, which says how to retire it on this kind of host', async () => {
  for (const [installation, way] of [
    [{ kind: 'service', unit: 'etcd3' }, /systemctl disable --now etcd3/u],
    [{ kind: 'service', unit: undefined }, /disable its unit/u],
    [{ kind: 'kubeadm', manifest: '/manifests/etcd.yaml' }, /move \/manifests\/etcd\.yaml out/u],
    [{ kind: 'k3s' }, /disable --now k3s/u],
    [{ kind: 'rke2' }, /disable --now rke2-server/u],
    [{ kind: 'talos' }, /the tool that has installed it/u],
  ] as const) {
    const { etcd } = hostOf({ installation });
    assertChecks(await checkOnHost({ kind: 'readmits-member' }, { etcd }), ['doubt retired-member', way]);
  }
});
