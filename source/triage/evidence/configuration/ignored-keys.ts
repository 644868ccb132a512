import type { KeyName } from './details.js';

/** The operator relies on such a key, and a later etcd may enforce it, so its removal is never advised. */
export const isProtection = ({ key, section, nearest }: KeyName): boolean =>
  /security|allowed|auth|cert|cipher|cors|crl|tls|whitelist|ca.?file|corrupt|hash.?check|strict/iu.test(
    [section, key, nearest?.section, nearest?.key].join(' '),
  );
