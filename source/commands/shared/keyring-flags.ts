import type { CommandFlags } from '../../messages/command-flags.js';
import type { FlagSpec, FlagValues } from './command.js';

export const configurationFlag: FlagSpec = {
  name: 'encryption-provider-config',
  type: 'string',
  placeholder: 'FILE',
  description:
    'decrypt Kubernetes values with this EncryptionConfiguration (default: the configuration on this host)',
};

export const tokenFlag: FlagSpec = {
  name: 'token-file',
  type: 'string',
  placeholder: 'FILE',
  description:
    'read the k3s or RKE2 server token from this file, and decrypt with the keys that they store in etcd',
};

/** The flags of the commands that read values. */
export const keyringFlags: readonly FlagSpec[] = [configurationFlag, tokenFlag];

/** Formats the given file flags for suggested commands. A pipe is left out, because it cannot be read again. */
export const formatFileFlags = (specs: readonly FlagSpec[], flags: FlagValues): string[] =>
  specs.flatMap(({ name }) => {
    const path = flags.get(name);
    return typeof path === 'string' && !/^\/(?:dev\/(?:fd\/|stdin)|proc\/self\/)/u.test(path)
      ? `--${name}=${path}`
      : [];
  });

export function formatKeyringFlags(flags: FlagValues): Pick<CommandFlags, 'keyring'> {
  const keyring = formatFileFlags(keyringFlags, flags);
  return keyring.length === 0 ? {} : { keyring };
}
