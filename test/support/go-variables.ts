const { GOGC } = process.env;

/**
 * Passes the `GOGC` of `scripts/tests/process.ts` to an etcd or etcdctl that gets its own environment. Benchmarks do not set
 * it, so their peers have Go's default.
 */
export const goVariables: Readonly<Record<string, string>> = GOGC === undefined ? {} : { GOGC };
