/** Faults of the API server's manifest. */

import { basename } from 'node:path';
import { encryptionPath } from '../encryption-file.js';
import { type Master, manifestPath } from '../master.js';
import { removeEncryptionFlag, restartUntilUnreadable } from './encryption.js';
import type { ControlPlaneFault } from './fault.js';

async function restoreManifest(master: Master): Promise<void> {
  master.writeManifest();
  await master.restart();
}

/** The copy is from before encryption was turned on, and the kubelet runs it in place of the manifest. */
export const manifestBackup: ControlPlaneFault = {
  name: 'manifest-backup',
  isOutage: true,
  async cause(stage) {
    const { master, plan } = stage;
    const path = `${manifestPath}${plan.dice.pick(['.bak', '.bak', '.orig', '.2025-03-09'])}`;
    master.writeManifest(removeEncryptionFlag, path);
    await restartUntilUnreadable(stage, /identity transformer tried to read encrypted data/u);
    return {
      codes: ['manifest-shadowed'],
      names: [manifestPath, basename(path)],
      hasRemedyCommand: true,
      undo: () => master.host.run(`rm -f ${path}`),
    };
  },
};

export const unmountedFile: ControlPlaneFault = {
  name: 'unmounted-file',
  isOutage: true,
  async cause({ master, plan }) {
    const { flag, path, content } = plan.dice.pick([
      {
        flag: '--encryption-provider-config',
        path: '/etc/kubernetes/keys.yaml',
        content: master.host.read(encryptionPath),
      },
      {
        flag: '--audit-policy-file',
        path: '/etc/kubernetes/audit/policy.yaml',
        content: 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules:\n- level: None\n',
      },
      { flag: '--token-auth-file', path: '/root/tokens.csv', content: 'token,bob,1\n' },
    ]);
    master.host.write(path, content, 0o600);
    master.writeManifest(({ spec: { containers } }) => {
      const others = containers[0].command.filter((argument) => !argument.startsWith(`${flag}=`));
      containers[0].command = [...others, `${flag}=${path}`];
    });
    await master.restart();
    await master.awaitLog(new RegExp(`${path}: no such file`, 'u'));
    return { codes: ['manifest-file-not-mounted'], names: [path], undo: () => restoreManifest(master) };
  },
};

/** The kubelet rejects the manifest and stops the pod. No pod log says why. */
export const mountWithoutVolume: ControlPlaneFault = {
  name: 'mount-without-volume',
  isOutage: true,
  async cause({ master, plan }) {
    const name = plan.dice.pick(['audit-log', 'oidc-ca']);
    master.writeManifest(({ spec }) =>
      spec.containers[0].volumeMounts.push({ name, mountPath: `/etc/${name}` }),
    );
    await master.waitFor('the end of the API server', () => !master.apiServer.isRunning);
    return { codes: ['manifest-volume-missing'], names: [name], undo: () => restoreManifest(master) };
  },
};
