import { type DamageKind, damages, databaseDamages, logDamages } from '../../support/etcd/damage.js';
import type { SeededRandom } from '../../support/seeded-random.js';
import type { Fixture } from './fixtures.js';

export interface Scenario {
  /** The row of the table. */
  readonly kind: string;
  readonly damages: readonly DamageKind[];
  readonly fixture: Fixture;
  readonly backup: string | undefined;
}

const namesOf = (table: object) => Object.keys(table) as DamageKind[];

const combined = 'database and log';

export const kinds: readonly string[] = [...namesOf(damages), combined];
/** Their number is odd, so each kind meets each of four versions. */
const turns = [...kinds, combined, combined];

/** Consecutive seeds take the kinds of damage in turn. */
export function drawScenario(seed: number, fixtures: readonly Fixture[], random: SeededRandom): Scenario {
  const kind = turns[seed % turns.length] ?? combined;
  // On a production master the log has lost its beginning, so half of the seeds get such a log.
  const fixture = random.pick([
    ...fixtures,
    ...fixtures.filter(({ logStartRevision }) => logStartRevision > 0),
  ]);
  return {
    kind,
    damages:
      kind === combined
        ? [random.pick(namesOf(databaseDamages)), random.pick(namesOf(logDamages))]
        : [kind as DamageKind],
    fixture,
    backup: random.chance(40) ? random.pick(fixture.backups) : undefined,
  };
}
