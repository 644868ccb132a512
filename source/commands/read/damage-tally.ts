import { type ByteString, toBytes } from '../../base/bytes/byte-string.js';
import { bytesField, type Json } from '../../base/text/json-output.js';
import { formatCount } from '../../base/text/quantities.js';
import { keyText, safeText } from '../../base/text/safe-text.js';
import { DamageFinder } from '../../kubernetes/codec/damage.js';

/** Number of damaged keys to name. `etcdscope damaged` lists all. */
const damagedNamed = 5;

/** Collects the values that an API server cannot read, while another command reads all values. */
export class DamageTally {
  readonly #finder: DamageFinder;
  readonly #named: { readonly key: ByteString; readonly damage: string }[] = [];
  #count = 0;

  constructor(roots: readonly ByteString[]) {
    this.#finder = new DamageFinder(roots);
  }

  readonly look = (key: ByteString, value: Uint8Array): void => {
    const damage = this.#finder.find(key, value);
    if (damage === undefined) {
      return;
    }
    this.#count += 1;
    if (this.#named.length < damagedNamed) {
      this.#named.push({ key, damage });
    }
  };

  toJson(): Json {
    const named = this.#named.map(({ key, damage }) => ({ ...bytesField('key', toBytes(key)), damage }));
    return { count: this.#count, first: named };
  }

  formatNote(): string {
    if (this.#count === 0) {
      return '';
    }
    const named = this.#named.map(({ key, damage }) => `  ${keyText(toBytes(key))}: ${safeText(damage)}\n`);
    const head = `${formatCount(this.#count, 'damaged value')} that an API server cannot read; etcdscope damaged shows how to repair them:\n`;
    return head + named.join('');
  }
}
