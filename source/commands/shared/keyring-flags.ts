import type { FlagSpec } from './command.js';

export const configurationFlag: FlagSpec = {
  name: 'encryption-provider-config',
  type: 'string',
  placeholder: 'FILE',
  description: "decrypt Kubernetes' values with this EncryptionConfiguration; default: this host's",
};

export const tokenFlag: FlagSpec = {
  name: 'token-file',
  type: 'string',
  placeholder: 'FILE',
  description: 'decrypt with the keys that k3s or RKE2 keeps in etcd; the file has the server token',
};

/** The flags of the commands that read values. */
export const keyringFlags: readonly FlagSpec[] = [configurationFlag, tokenFlag];
