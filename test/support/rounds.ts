/**
 * Returns the rounds of a costly random test: a fifth in `npm test`, and all of them with ETCDSCOPE_ALL_ROUNDS=1. The
 * long test `all-rounds.test.ts` runs every file that calls this function with all rounds.
 */
export function scaleRounds(all: number): number {
  return process.env['ETCDSCOPE_ALL_ROUNDS'] === '1' ? all : Math.ceil(all / 5);
}
