/** The one table of lines for everything that masks. `plantedPart` matches each secret, and nothing else. */

const secret = 'QZJ7QZJ4QZJ';
const k3sToken = `K10${'0123456789abcdef'.repeat(4)}::server:${secret}`;
const keyBody = 'MIIEQZJ'.repeat(9);
const pem = `-----BEGIN EC PRIVATE KEY-----\n${keyBody}\nQZJQZJ==\n-----END EC PRIVATE KEY-----`;

/** Part of the key's base64, which `plantedPart` does not match. */
export const encodedKeyPart = Buffer.from(pem).toString('base64').slice(48, 72);

export const secretLines: readonly string[] = [
  `password: ${secret}`,
  `password=${secret}`,
  `{"password": "${secret}"}`,
  `{\\"password\\":\\"${secret}\\"}`,
  `--token ${secret}`,
  `--token=${secret}`,
  `--initial-cluster-token=${secret}`,
  `ETCD_ROOT_PASSWORD=${secret}`,
  `AWS_SECRET_ACCESS_KEY=${secret}`,
  `api_key=${secret}`,
  `passphrase=${secret}`,
  `Authorization: Bearer ${secret}`,
  `Authorization: token ${secret}`,
  `root:${secret}@tcp(db:3306)/kine`,
  `postgres://app:${secret}@db/app`,
  `ghp_${secret.repeat(4)}`,
  `eyJ${secret}.eyJ${secret}.${secret}`,
  `AGE-SECRET-KEY-1${secret}${secret}`,
  k3sToken,
  `token: ${k3sToken}`,
  `-----BEGIN RSA PRIVATE KEY----- ${secret}`,
  pem,
  JSON.stringify({ tls: pem }),
  Buffer.from(pem).toString('base64'),
  `invalid auth token: ${secret}.17`,
  `login failed with password: ${secret} for the user app`,
  'login failed with password: open-QZJ sesame',
  `cannot use the token: ${secret} is expired`,
  `Liveness probe failed: Get "http://10.0.0.1/healthz?token=${secret}": connection refused`,
];

/** Triage and the pod tail need these lines as they are. The errors come from etcd, Go, the kubelet and containerd. */
export const harmlessLines: readonly string[] = [
  '--key-file=/etc/kubernetes/pki/etcd/server.key',
  '--kubelet-client-key=/etc/kubernetes/pki/apiserver-kubelet-client.key',
  '--proxy-client-key=/data/pki/front-proxy-client.key',
  '--token-auth-file=/etc/kubernetes/tokens.csv',
  '--enable-bootstrap-token-auth=true',
  '--client-cert-auth=ture',
  '--authorization-mode=Node,RBAC',
  'use the same --initial-cluster-token on every host',
  'etcdserver: invalid auth token',
  'etcdserver: authentication failed, invalid user ID or password',
  'auth: revision in header is old',
  'rpc error: code = Unknown desc = auth: user name is empty',
  'tls: private key does not match public key',
  'open /etc/kubernetes/pki/apiserver-etcd-client.key: no such file or directory',
  'open /var/run/secrets/kubernetes.io/serviceaccount/token: permission denied',
  'failed to read the password: open /etc/etcd/password: permission denied',
  'failed to authorize: failed to fetch anonymous token: unexpected status: 401 Unauthorized',
  'failed to fetch token: serviceaccounts "web" not found',
  'failed to get token: Unauthorized',
  'error getting credentials: exec: executable aws not found',
  'invalid bearer token, service account token has expired',
  'MountVolume.SetUp failed for volume "db-password" : secret "db" not found',
  "couldn't find key password in Secret shop/db",
  'exceeded quota: objects, requested: secrets=1, used: secrets=10, limited: secrets=10',
  "Access denied for user 'app'@'10.0.0.7' (using password: YES)",
  'failed to list *core.Secret: unable to transform key "/registry/secrets/a/b": no matching prefix found',
  'storage/cacher.go:/secrets: Failed to list *core.Secret: Internal error occurred',
  'dial tcp: lookup auth: no such host',
];
