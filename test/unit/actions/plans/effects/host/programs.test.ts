import assert from 'node:assert/strict';
import fileSystem, { readFile, writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import type { TestContext } from 'node:test';
import { machineHostFiles } from '../../../../../../source/host/host-files.js';
import { emptyFolder } from '../../../../../support/empty-folder.js';
import { masterOf } from '../../../../../support/repair/diagnoses.js';
import { test } from '../../../../../support/untimed-test.js';
import { assertChecks } from '../assert-checks.js';
import { checkOnHost, type HostScene } from './example-hosts.js';

/** This machine, with a kubeadm that saves its input and refuses a configuration with the word `wrong`. */
async function installKubeadm(t: TestContext, version = 'v1.34.3') {
  const folder = await emptyFolder(t);
  const script = `#!/bin/sh
case "$1 $2" in
  'version -o') echo ${version}; exit ;;
  'config images') cat >>'${folder}/input' ;;
  *) echo 'apiVersion: kubeadm.k8s.io/v1beta4'; exit ;;
esac
if grep -q wrong '${folder}/input'; then echo 'unknown field' >&2; exit 3; fi
`;
  await writeFile(`${folder}/kubeadm`, script, { mode: 0o755 });
  return {
    folder,
    machine: { files: machineHostFiles('/'), environment: { PATH: `${folder}:/usr/bin:/bin` } },
  };
}

const configure = (line: string) =>
  ({ kind: 'configures-kubeadm', lines: ['nodeRegistration: {}', 'localAPIEndpoint: {}', line] }) as const;

test('a plan is refused if this machine lacks one of its programs', async (t) => {
  const { folder, machine } = await installKubeadm(t);
  const missing = { kind: 'runs-program', program: 'no-such-program' } as const;
  assertChecks(await checkOnHost({ kind: 'runs-program', program: 'kubeadm' }, machine));
  assertChecks(await checkOnHost(missing, machine), [
    'failed',
    new RegExp(`needs no-such-program, which is not in ${folder}:.*/usr/local/bin.*: install it`, 'u'),
  ]);
  assertChecks(await checkOnHost(missing, { environment: machine.environment }));
});

test('a kubeadm of another minor version is a warning, and a doubt if its identities lack rights', async (t) => {
  const { machine } = await installKubeadm(t);
  const check = (tag: string, scene: HostScene = machine) =>
    checkOnHost(
      { kind: 'runs-program', program: 'kubeadm' },
      { ...scene, kubernetes: masterOf({}, { apiServerImage: `registry.k8s.io/kube-apiserver:${tag}` }) },
    );
  const newer = (await installKubeadm(t, 'v1.36.1')).machine;
  assertChecks(await check('v1.28.9'), ['doubt kubeadm-version', /1\.34.*Install kubeadm 1\.28/u]);
  assertChecks(await check('v1.35.0', newer), ['doubt kubeadm-version', /Install kubeadm 1\.35/u]);
  assertChecks(await check('v1.29.0'), ['caution', /1\.34.*install kubeadm 1\.29/u]);
  assertChecks(await check('v1.37.0', newer), ['caution', /install kubeadm 1\.37/u]);
  assertChecks(await check('v1.34.0'));
  assertChecks(await check('latest'));
  assertChecks(await check('v1.33.4', {}));
});

test('a plan is refused if kubeadm does not load its configuration', async (t) => {
  const { machine } = await installKubeadm(t);
  assertChecks(await checkOnHost(configure('wrong: 1'), machine), [
    'failed',
    /did not accept its configuration: .*unknown field/u,
  ]);
});

test('kubeadm loads the same configuration of several steps once', async (t) => {
  const { folder, machine } = await installKubeadm(t);
  const effects = [configure('clusterName: a'), configure('clusterName: a')];
  assertChecks(await checkOnHost(effects, machine), ['passed', /kubeadm accepts/u]);
  assert.deepEqual((await readFile(`${folder}/input`, 'utf8')).match(/^clusterName.*/gmu), [
    'clusterName: a',
  ]);
});

test('a configuration is not loaded for a mounted disk, or without kubeadm', async (t) => {
  const { machine } = await installKubeadm(t);
  assertChecks(await checkOnHost(configure('wrong: 1'), { environment: machine.environment }));
  // PATH cannot hide a kubeadm in /usr/local/bin, which is always searched.
  const access = t.mock.method(fileSystem, 'access', () => Promise.reject(new Error('no such file')));
  syncBuiltinESMExports();
  t.after(() => {
    access.mock.restore();
    syncBuiltinESMExports();
  });
  assertChecks(await checkOnHost(configure('wrong: 1'), machine));
});

test('an internal error is not blamed on kubeadm', async (t) => {
  const { machine } = await installKubeadm(t);
  await assert.rejects(checkOnHost(configure('\0'), machine), { code: 'ERR_INVALID_ARG_VALUE' });
});
