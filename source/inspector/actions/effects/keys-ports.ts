import type { KeysPorts } from '../../../actions/keys/read-keys.js';
import { readAuditLog } from '../../../actions/plans/audit-file.js';
import { likelyRoots } from '../../../kubernetes/codec/resources.js';
import { findAuditLog } from '../../effects/find-audit-log.js';
import type { Services } from '../../effects/services.js';
import { getStoredReads } from './stored-reads.js';

export function createKeysPorts(services: Services, client = services.client): KeysPorts {
  const { readHost, registryRoot } = services;
  return {
    client,
    readHost,
    registryRoots: likelyRoots(registryRoot),
    reads: getStoredReads(services, client),
    nowMs: () => services.nowMs(),
    pause: (ms) => new Promise((done) => services.after(ms, done)),
    readAuditLog: () => readAuditLog(findAuditLog(services)),
  };
}
