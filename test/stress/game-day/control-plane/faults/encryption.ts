/** Faults of the encryption at rest. */

import type { Pod } from '../../hosts/static-pod.js';
import { encryptionDirectory } from '../encryption-file.js';
import { encryptionFlag, type Master } from '../master.js';
import { buildEncrypted, deleteStored, locateEncrypted, writeStored } from '../workload.js';
import type { ControlPlaneFault, Stage } from './fault.js';

/** The API server's own informers list Secrets, and in kube-system ConfigMaps. */
const informerChecks = /informer-sync/u;

/** Restarts the API server, and waits until it has failed to read the encrypted resource for this reason. */
export async function restartUntilUnreadable({ master, plan }: Stage, reason: RegExp): Promise<void> {
  await master.restart();
  await master.awaitReady(informerChecks);
  // The storage of a custom kind starts with the first request.
  void master.api.send('GET', locateEncrypted(plan).path);
  await master.awaitLog(reason);
}

async function restoreFile(master: Master): Promise<void> {
  master.encryption.write();
  await master.restart();
}

export function removeEncryptionFlag({ spec }: Pod): void {
  const [container] = spec.containers;
  container.command = container.command.filter((argument) => !argument.startsWith(encryptionFlag));
}

/** Writes all objects of the encrypted resource again, as the last step of a rotation does, but for one. */
async function rewriteObjects({ master, plan }: Stage, forgotten: string): Promise<void> {
  const { path } = locateEncrypted(plan);
  type List = { items: readonly { metadata: { name: string; namespace: string } }[] };
  const { items } = await master.api.call<List>('GET', path.replace(/namespaces\/[^/]+\//u, ''));
  for (const { metadata } of items.filter((each) => each.metadata.name !== forgotten)) {
    const place = locateEncrypted({ ...plan, namespace: metadata.namespace });
    await master.api.call('PATCH', `${place.path}/${metadata.name}`, {
      metadata: { labels: { rotated: 'yes' } },
    });
  }
}

export const keyRemoved: ControlPlaneFault = {
  name: 'key-removed',
  isOutage: true,
  async cause(stage) {
    const { master, plan } = stage;
    const { encryption } = master;
    const name = 'the-forgotten';
    await master.api.call('POST', locateEncrypted(plan).path, buildEncrypted(plan, name));
    const [oldKey] = encryption.keys;
    const newKey = encryption.createKey();
    encryption.keys = [newKey, oldKey];
    await restoreFile(master);
    await master.awaitReady();
    await rewriteObjects(stage, name);
    encryption.write([newKey]);
    return {
      codes: ['encryption-key-missing'],
      names: [oldKey.name, `${plan.namespace}/${name}`],
      surface: () => restartUntilUnreadable(stage, /no matching key was found|no matching prefix found/u),
      async undo() {
        await deleteStored(master, `${locateEncrypted(plan).prefix}${name}`);
        encryption.keys = [newKey];
      },
    };
  },
};

export const keyReplaced: ControlPlaneFault = {
  name: 'key-replaced',
  isOutage: true,
  async cause(stage) {
    const { encryption } = stage.master;
    const [{ name }] = encryption.keys;
    encryption.write([{ ...encryption.createKey(), name }]);
    return {
      codes: ['encryption-key-wrong'],
      names: [name],
      // The reason differs by cipher, and a wrong key passes the padding check of aescbc once in 256 times.
      surface: () => restartUntilUnreadable(stage, /unexpected ListAndWatch error/u),
      undo: () => restoreFile(stage.master),
    };
  },
};

export const identityMissing: ControlPlaneFault = {
  name: 'identity-missing',
  isOutage: true,
  async cause(stage) {
    const { master, plan } = stage;
    const name = 'from-before-encryption';
    const key = `${locateEncrypted(plan).prefix}${name}`;
    await writeStored(master, key, JSON.stringify(buildEncrypted(plan, name)));
    master.encryption.write(master.encryption.keys, []);
    return {
      codes: ['encryption-identity-missing'],
      names: [`${plan.namespace}/${name}`],
      surface: () => restartUntilUnreadable(stage, /no matching prefix found/u),
      async undo() {
        await deleteStored(master, key);
        master.encryption.write();
      },
    };
  },
};

/** `kubeadm upgrade` regenerates the manifest, without the flags that were added by hand. */
export const flagMissing: ControlPlaneFault = {
  name: 'flag-missing',
  isOutage: true,
  async cause(stage) {
    stage.master.writeManifest(removeEncryptionFlag);
    await restartUntilUnreadable(stage, /identity transformer tried to read encrypted data/u);
    return {
      codes: ['encryption-config-missing'],
      names: [stage.plan.encrypted],
      async undo() {
        stage.master.writeManifest();
        await stage.master.restart();
      },
    };
  },
};

/** The API server runs and is not ready, although every stored value can be read. */
export const kmsPluginDown: ControlPlaneFault = {
  name: 'kms-plugin-down',
  isOutage: true,
  async cause({ master }) {
    const kms = {
      apiVersion: 'v2',
      name: 'vault',
      endpoint: `unix://${encryptionDirectory}/kms.sock`,
      timeout: '1s',
    };
    master.encryption.write(master.encryption.keys, [{ kms }, { identity: {} }]);
    await master.restart();
    await master.awaitReady(/kms-provider/u);
    return {
      codes: ['api-server-kms-failing', 'kms-plugin-failing'],
      names: [],
      undo: () => restoreFile(master),
    };
  },
};
