/** Compares the program with the real Helm, on the releases of `installReleases`. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { type HelmOptions, runHelm } from '../../support/kubernetes/helm.js';
import { runProgram, startProgram } from '../../support/program/run-program.js';

export async function askHelm(options: HelmOptions) {
  const [list, oldList, history, status, values, firstValues] = await Promise.all([
    runHelm(options, 'list -A -o json'),
    runHelm({ ...options, driver: 'configmap' }, 'list -A -o json'),
    runHelm(options, 'history web -n apps -o json'),
    runHelm(options, 'status web -n apps'),
    runHelm(options, 'get values web -n apps -o json'),
    runHelm(options, 'get values web -n apps --revision 1'),
  ]);
  // The status has a table of the release's objects, with their ages.
  return { list, oldList, history, status: status.replace(/ +(?:\d+[ms])+$/gmu, ''), values, firstValues };
}

interface Cluster {
  readonly home: string;
  /** The flags for the endpoint and for the keys. */
  readonly live: string;
  readonly keys: string;
  readonly backup: string;
}

type Fields = Readonly<Record<string, unknown>>;

const pick = (items: readonly Fields[], names: string): readonly string[] =>
  items.map((item) =>
    names
      .split(' ')
      .map((name) => item[name])
      .join(' '),
  );

export async function checkHelmReleases(
  t: TestContext,
  { home, live, keys, backup }: Cluster,
  wanted: Awaited<ReturnType<typeof askHelm>>,
): Promise<void> {
  const env = { HOME: home };
  const serve = async (each: TestContext, name: string, ...flags: readonly string[]) => {
    const kubeconfig = join(home, `kubeconfig-${name}`);
    const server = startProgram(['kube', 'serve', `--kubeconfig=${kubeconfig}`, ...flags], { env });
    each.after(async () => {
      server.signal('SIGINT');
      await server.finished;
    });
    await server.see('export KUBECONFIG');
    return { kubeconfig, home };
  };

  for (const [name, source] of Object.entries({ live, backup: `--file=${backup}` })) {
    const kube = async (line: string): Promise<string> => {
      const { code, stdout, stderr } = await runProgram(['kube', ...line.split(' '), source, keys], { env });
      assert.equal(code, 0, stderr);
      return stdout;
    };
    await t.test(`Helm's releases, ${name}`, async () => {
      const [list, history, unhealthy, masked] = await Promise.all([
        kube('get helm -A -o json --show-secrets'),
        kube('get helm-history web -n apps -o json'),
        kube('get helm -A --unhealthy -o name'),
        kube('describe helm -A'),
      ]);
      const releases = JSON.parse(list).items.map((item: { metadata: Fields }) => ({
        ...item,
        ...item.metadata,
      }));
      const listed = [...JSON.parse(wanted.oldList), ...JSON.parse(wanted.list)];
      assert.equal(listed.length, 3);
      assert.deepEqual(
        pick(releases, 'namespace name revision status chart appVersion'),
        pick(listed, 'namespace name revision status chart app_version'),
      );
      assert.deepEqual(releases.at(-1).values, JSON.parse(wanted.values));
      assert.deepEqual(
        pick(JSON.parse(history).items, 'revision updated status chart description'),
        pick(JSON.parse(wanted.history), 'revision updated status chart description'),
      );
      assert.equal(unhealthy, 'helm-release/broken\n');
      assert.match(masked, /^Revisions:\n {2}1: +superseded, .*\n {2}2: +deployed, /mu);
      assert.doesNotMatch(history + masked, /-password/u);
    });
    await t.test(`Helm through kube serve, ${name}`, async (each) => {
      assert.deepEqual(await askHelm(await serve(each, name, '--show-secrets', source, keys)), wanted);
    });
  }

  await t.test('Helm is told why it gets no releases', async (each) => {
    const [masked, keyless] = await Promise.all([
      serve(each, 'masked', live, keys),
      serve(each, 'keyless', live, '--show-secrets'),
    ]);
    for (const line of ['list -A', 'get values web -n apps --revision 1']) {
      await assert.rejects(runHelm(masked, line), /kube serve with --show-secrets/u);
      await assert.rejects(runHelm(keyless, line), /encrypted at rest/u);
    }
  });
}
