/** The EncryptionConfiguration of the master. */

import { randomBytes } from 'node:crypto';
import { stringify } from 'yaml';
import type { Host } from '../hosts/host.js';
import type { Plan } from './plan.js';

export const encryptionDirectory = '/etc/kubernetes/enc';
export const encryptionPath = `${encryptionDirectory}/keys.yaml`;

interface Key {
  readonly name: string;
  readonly secret: string;
}

export class EncryptionFile {
  /** The sound keys. The first one encrypts. */
  keys: readonly [Key, ...Key[]];
  /** Every secret that was ever in the file. */
  readonly secrets: string[] = [];
  readonly #host: Host;
  readonly #plan: Plan;

  constructor(host: Host, plan: Plan) {
    this.#host = host;
    this.#plan = plan;
    this.keys = [this.createKey()];
  }

  createKey(): Key {
    const secret = randomBytes(32).toString('base64');
    const number = this.secrets.push(secret);
    const { hasColons, cipher } = this.#plan;
    return { name: hasColons ? `${cipher}key-2025-03-09T09:46:${10 + number}Z` : `key${number}`, secret };
  }

  /** Without arguments it writes the sound file. `others` are the providers after the cipher. */
  write(keys: readonly Key[] = this.keys, others: readonly object[] = [{ identity: {} }]): void {
    const { encrypted, cipher } = this.#plan;
    const configuration = {
      apiVersion: 'apiserver.config.k8s.io/v1',
      kind: 'EncryptionConfiguration',
      resources: [{ resources: [encrypted], providers: [{ [cipher]: { keys } }, ...others] }],
    };
    this.#host.write(encryptionPath, stringify(configuration), 0o600);
  }
}
