/** A link named etcdctl or etcdutl runs `etcdscope ctl` or `etcdscope utl`. */
const linked = /(?:^|\/)etcd(ctl|utl)$/.exec(process.argv[1] ?? '')?.slice(1) ?? [];

export const argv = [...linked, ...process.argv.slice(2)];
