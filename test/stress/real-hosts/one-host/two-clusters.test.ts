/** Two Compose projects are made from the same file, so their clusters have the same ids, member names and URLs. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  assertWhole,
  type Cluster,
  findData,
  findMember,
  putKey,
  readPids,
  runEtcdctl,
  startCluster,
} from '../../../support/real-hosts/one-host/cluster.js';
import { describeProject } from '../../../support/real-hosts/one-host/containers.js';
import { startDocker, startHost } from '../../../support/real-hosts/one-host/hosts.js';
import { withPublishedPorts } from '../../../support/real-hosts/one-host/layouts.js';
import {
  assertHeadline,
  assertNamesOnly,
  readStatus,
  runRepair,
  runTriage,
} from '../../../support/real-hosts/one-host/operator.js';

/** Returns the ids as text, because they have 64 bits. */
async function readIds(cluster: Cluster): Promise<readonly string[]> {
  const output = await runEtcdctl(cluster, findMember(cluster, 0), 'member list -w json');
  return output.match(/"(cluster_id|ID)":\d+/gu) ?? [];
}

const listRevisions = async (cluster: Cluster, flags: string) =>
  (await readStatus(cluster, flags)).map(({ revision }) => revision);

test('two clusters on one host are never mixed', async (t) => {
  const host = await startHost(t, startDocker);
  if (host === undefined) {
    return;
  }
  const shop = describeProject(host, 'shop', withPublishedPorts(2379));
  const blog = describeProject(host, 'blog', withPublishedPorts(2479));
  const [toShop, toBlog] = ['--endpoints http://127.0.0.1:12379', '--endpoints http://127.0.0.1:12479'];

  await t.test('with equal ids', async (t) => {
    await startCluster(t, shop);
    await startCluster(t, blog);
    const ids = await readIds(shop);
    assert.equal(ids.length, 4);
    assert.deepEqual(await readIds(blog), ids);

    await t.test('without flags, nothing is written, and each cluster gets one command', async () => {
      const { code, stderr } = await host.ssh('sudo etcdscope put /data/stray written --yes');
      assert.equal(code, 1, stderr);
      const commands = stderr.match(/etcdscope --endpoints \S+/gu) ?? [];
      const values = await Promise.all(commands.map((command) => host.run(`sudo ${command} get /data/7`)));
      assert.deepEqual(values.sort(), ['/data/7\nblog-7\n', '/data/7\nshop-7\n'], stderr);
      await Promise.all([assertWhole(shop), assertWhole(blog)]);
    });

    await t.test('put, status and triage stay in the chosen cluster', async () => {
      await host.run(`sudo etcdscope put /data/own written --yes ${toBlog}`);
      await Promise.all([assertWhole(shop), assertWhole(blog, ['/data/own'])]);
      // A new cluster is at revision 1, and its keys were written in one transaction.
      assert.deepEqual(await listRevisions(shop, toShop), [2, 2, 2]);
      assert.deepEqual(await listRevisions(blog, toBlog), [3, 3, 3]);
      for (const { exitCode, text } of [await runTriage(shop, toShop), await runTriage(blog, toBlog)]) {
        assert.equal(exitCode, 0, text);
      }
    });

    await t.test('with one member of each stopped, its twin neither stands in nor is started', async () => {
      const [ofShop, ofBlog] = [findMember(shop, 2), findMember(blog, 1)];
      await host.runAsRoot(`${ofShop.commands.stop}; ${ofBlog.commands.stop}`);
      await putKey(blog, findMember(blog, 0), '/data/missed');
      assert.deepEqual(await listRevisions(shop, toShop), [2, 2, undefined]);
      assert.deepEqual(await listRevisions(blog, toBlog), [4, undefined, 4]);

      const both = { ...shop, members: [...shop.members, ...blog.members] };
      const [shopTriage, blogTriage] = [await runTriage(shop, toShop), await runTriage(blog, toBlog)];
      assertHeadline(shopTriage, 'member-down', ofShop.name);
      assertNamesOnly(both, shopTriage, ofShop);
      assertHeadline(blogTriage, 'member-down', ofBlog.name);
      assertNamesOnly(both, blogTriage, ofBlog);

      const pids = await readPids(both, both.members);
      await runRepair(shop, 1);
      assert.equal(await readPids(both, both.members), pids);

      const blogPids = await readPids(blog, blog.members);
      await runRepair(shop, 0, `--data-dir ${findData(ofShop)}`);
      assert.equal(await readPids(blog, blog.members), blogPids);

      const { stdout } = await host.ssh(`sudo etcdscope triage ${toBlog}`);
      const [repair] = /(?:sudo )?etcdscope [^\n]*?repair.*/u.exec(stdout) ?? assert.fail(stdout);
      await host.run(`${repair} --yes`);
      await Promise.all([assertWhole(shop), assertWhole(blog, ['/data/own', '/data/missed'])]);
    });
  });
});
