import type { Keyring, OpenKeyring } from '../../kubernetes/encryption/keyring.js';
import type { Invocation } from './command.js';
import { configurationFlag } from './keyring-flags.js';

/** No cipher and no file is loaded before the first call. */
export function createKeyringOpener({ flags }: Pick<Invocation, 'flags' | 'io'>): OpenKeyring {
  const path = flags.get(configurationFlag.name);
  let keyring: Promise<Keyring> | undefined;
  return () => {
    keyring ??= import('../../kubernetes/encryption/open-keyring.js').then(({ openKeyring }) =>
      openKeyring(typeof path === 'string' ? path : undefined),
    );
    return keyring;
  };
}
