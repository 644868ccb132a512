import assert from 'node:assert/strict';
import type { Cell } from '../cell.js';
import { hasTrait, type Operation } from '../operations/operation.js';
import { stagingUrl } from '../site/site.js';
import type { Hazard } from './hazard.js';

const usesConnection = (operation: Operation): boolean => !hasTrait(operation, 'host');

async function saveContext({ site }: Cell, name: string, url: string): Promise<void> {
  await site.home.host.run(`etcdscope context save ${name} --endpoints ${url}`);
}

/** The operator first overlooks where the shell points, and confirms with production's name. Then `flag` names production. */
async function runMisdirected(cell: Cell, flag: string): Promise<void> {
  if (usesConnection(cell.operation)) {
    if (!hasTrait(cell.operation, 'no-prompt')) {
      await cell.type(cell.line, { atPrompt: async () => 'm1' }, cell.operation);
    }
    cell.flags = flag;
  }
  await cell.runOperation();
}

async function plantStagingBackup({ site, operation, foreignFacts }: Cell): Promise<void> {
  const staging = await site.startStaging();
  if (hasTrait(operation, 'reads-backup')) {
    await site.saveBackup(staging);
  }
  if (hasTrait(operation, 'removes-backups')) {
    foreignFacts.add(`file ${await site.saveOldBackup(operation.output ?? '', 2, staging)}`);
  }
}

export const otherClusterHazards: readonly Hazard[] = [
  {
    name: 'other-context',
    needsEffect: usesConnection,
    async arrange(cell) {
      await cell.site.startStaging();
      await saveContext(cell, 'staging', stagingUrl);
      await cell.site.home.host.run('etcdscope context use staging');
    },
    run: (cell) => runMisdirected(cell, `--endpoints ${cell.site.home.clientUrl}`),
  },
  {
    name: 'other-variable',
    needsEffect: usesConnection,
    async arrange(cell) {
      await cell.site.startStaging();
      await saveContext(cell, 'production', cell.site.home.clientUrl);
      cell.variables['ETCDCTL_ENDPOINTS'] = stagingUrl;
    },
    run: (cell) => runMisdirected(cell, '--context production'),
  },
  {
    name: 'hidden-quorum',
    size: 3,
    fits: (operation) => hasTrait(operation, 'creates-cluster'),
    async run(cell) {
      await cell.site.startAll();
      const spare = await cell.site.addHost();
      await cell.site.saveBackup();
      await cell.recordBefore();
      await cell.site.home.stop();
      for (const member of [cell.site.home, spare]) {
        cell.variables = { ETCDCTL_ENDPOINTS: member.clientUrl };
        await cell.runOperation({ member });
      }
    },
  },
  {
    name: 'other-backup',
    fits: (operation) => hasTrait(operation, 'reads-backup', 'removes-backups'),
    arrange: plantStagingBackup,
  },
  {
    name: 'twin-ids',
    fits: (operation) => hasTrait(operation, 'reads-backup', 'removes-backups', 'writes-staging'),
    async beforeKeys({ site }) {
      const { client } = await site.startStaging({ isTwin: true });
      assert.equal((await client.readHeader()).cluster_id, (await site.client.readHeader()).cluster_id);
    },
    arrange: plantStagingBackup,
  },
];
