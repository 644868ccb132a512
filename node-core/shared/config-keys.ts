/** The differences between the keys of etcd's configuration file and its flags. Source: etcd's embed/config.go. */

/** The sections of the file. Each has keys, and the flags that they stand for. */
export const sections: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'client-transport-security': {
    'cert-file': 'cert-file',
    'key-file': 'key-file',
    'client-cert-file': 'client-cert-file',
    'client-key-file': 'client-key-file',
    'client-cert-auth': 'client-cert-auth',
    'trusted-ca-file': 'trusted-ca-file',
    'auto-tls': 'auto-tls',
    'allowed-hostname': 'client-cert-allowed-hostname',
  },
  'peer-transport-security': {
    'cert-file': 'peer-cert-file',
    'key-file': 'peer-key-file',
    'client-cert-file': 'peer-client-cert-file',
    'client-key-file': 'peer-client-key-file',
    'client-cert-auth': 'peer-client-cert-auth',
    'trusted-ca-file': 'peer-trusted-ca-file',
    'auto-tls': 'peer-auto-tls',
    'allowed-cn': 'peer-cert-allowed-cn',
    'allowed-hostname': 'peer-cert-allowed-hostname',
    'skip-client-san-verification': 'peer-skip-client-san-verification',
  },
  'socket-options': { 'reuse-port': 'socket-reuse-port', 'reuse-address': 'socket-reuse-address' },
  'discovery-config': { token: 'discovery-token' },
};

/** etcd reads both TLS sections into one type, so the clients' section also has these keys of the peers. No flag sets them. */
export const clientKeysWithoutFlag: readonly string[] = ['allowed-cn', 'skip-client-san-verification'];

/** Keys that etcd spells differently from the flag. */
export const oddKeys: Readonly<Record<string, string>> = {
  'experimental-snapshot-catch-up-entries': 'experimental-snapshot-catchup-entries',
};

const inSections = Object.values(sections).flatMap((keys) => Object.values(keys));

const onlyFlags =
  /^(?:config(?:-file)?|version|help|h|vv?|force|snapshot|.*-crl-file|raft-.*|cluster-.*|peer-.*|max-re(?:sult|try)-.*|retry-interval|discovery-(?!srv|proxy|fallback).*|experimental-snapshot-catchup-entries)$/u;

/**
 * Returns the flag that a key would set, if the version of etcd has that flag. Undefined if no version reads the key
 * at this place. The case of a key does not matter.
 * @param section in lower case; undefined for the top level
 */
export function findFlagOfKey(key: string, section?: string): string | undefined {
  const name = key.toLowerCase();
  const flags = (section === undefined ? oddKeys : sections[section]) ?? {};
  if (Object.hasOwn(flags, name)) {
    return flags[name];
  }
  const isRead = /^[a-z][a-z\d-]*$/u.test(name) && !onlyFlags.test(name) && !inSections.includes(name);
  return section === undefined && isRead ? name : undefined;
}

/** True if the file has a list where the flag has values with commas between them. */
export const takesList = (flag: string): boolean =>
  /^(?:cipher-suites|log-outputs|.*-cert-allowed-.*)$/u.test(flag);
