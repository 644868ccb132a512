import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { bytesField, type Json } from '../../base/text/json-output.js';
import { formatCount } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { DamageFinder } from '../../kubernetes/codec/damage.js';
import { type ProbeOptions, RegistryProbe } from '../../kubernetes/objects/registry-probe.js';
import { renderForCaller } from '../../messages/caller.js';
import { onExamined } from '../../messages/typed-command.js';

/** Number of damaged keys to name. `etcdscope damaged` lists all. */
const damagedNamed = 5;

/** Collects the values that an API server cannot read, while another command reads all values. */
export class DamageTally {
  readonly #finder: DamageFinder;
  readonly #named: { readonly key: ByteString; readonly damage: string }[] = [];
  readonly #probe: RegistryProbe;
  #count = 0;
  #checks: Promise<void> = Promise.resolve();

  constructor(roots: readonly ByteString[], range: ProbeOptions['range']) {
    this.#probe = new RegistryProbe({ range });
    this.#finder = new DamageFinder(roots);
  }

  readonly look = (key: ByteString, value: Uint8Array): void => {
    const damage = this.#finder.find(key, value);
    if (damage === undefined) {
      return;
    }
    const isKept = this.#probe.isKept(key, value, this.#finder.roots);
    this.#checks = Promise.all([isKept, this.#checks]).then(([isDamaged]) => {
      this.#count += isDamaged ? 1 : 0;
      if (isDamaged && this.#named.length < damagedNamed) {
        this.#named.push({ key, damage });
      }
    });
    // `finish` reports a failure.
    this.#checks.catch(() => undefined);
  };

  /** Resolves when it is known which of the values are Kubernetes'. Rejects with an EtcdError. */
  finish(): Promise<void> {
    return this.#checks;
  }

  toJson(): Json {
    const named = this.#named.map(({ key, damage }) => ({ ...bytesField('key', toBytes(key)), damage }));
    return { count: this.#count, first: named };
  }

  formatNote(): string {
    if (this.#count === 0) {
      return '';
    }
    const named = this.#named.map(({ key, damage }) => `  ${keyText(toBytes(key))}: ${safeText(damage)}\n`);
    const head = `${formatCount(this.#count, 'damaged value')} that an API server cannot read; ${renderForCaller(onExamined('damaged'))} shows how to repair them:\n`;
    return head + named.join('');
  }
}
