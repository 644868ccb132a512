/** A flag of the connection as data: parsing and help are made from it. */
export interface ConnectionFlag {
  /** Without dashes, in etcdctl's spelling. */
  readonly name: string;
  readonly type: 'string' | 'boolean';
  /** The name of the value in the help. */
  readonly placeholder?: string;
  readonly description: string;
  /** The variable that is read when the flag is not given. */
  readonly environment?: string;
}

export const connectionFlags = [
  {
    name: 'endpoints',
    type: 'string',
    placeholder: 'URL,…',
    description: 'URLs of members, separated by commas; https:// means TLS, unix:// a socket',
    environment: 'ETCDCTL_ENDPOINTS',
  },
  {
    name: 'cacert',
    type: 'string',
    placeholder: 'FILE',
    description: 'CA file; servers are trusted if one of its authorities signed their certificate',
    environment: 'ETCDCTL_CACERT',
  },
  {
    name: 'cert',
    type: 'string',
    placeholder: 'FILE',
    description: 'client certificate; needs --key',
    environment: 'ETCDCTL_CERT',
  },
  {
    name: 'key',
    type: 'string',
    placeholder: 'FILE',
    description: 'private key of the client certificate',
    environment: 'ETCDCTL_KEY',
  },
  {
    name: 'tls-server-name',
    type: 'string',
    placeholder: 'NAME',
    description: "name that the server's certificate must have, instead of the endpoint's host",
  },
  {
    name: 'insecure-skip-tls-verify',
    type: 'boolean',
    description:
      "do not check the server's certificate; anyone on the network path can then read and change everything",
    environment: 'ETCDCTL_INSECURE_SKIP_TLS_VERIFY',
  },
  {
    name: 'insecure-transport',
    type: 'boolean',
    description: 'allow endpoints without TLS (default true); =false requires TLS',
    environment: 'ETCDCTL_INSECURE_TRANSPORT',
  },
  {
    name: 'user',
    type: 'string',
    placeholder: 'NAME[:PASSWORD]',
    description: 'log in as this user',
    environment: 'ETCDCTL_USER',
  },
  {
    name: 'password',
    type: 'string',
    placeholder: 'PASSWORD',
    description:
      'password of the user; visible in the process list, so prefer ETCDCTL_PASSWORD or --password-file',
    environment: 'ETCDCTL_PASSWORD',
  },
  {
    name: 'password-file',
    type: 'string',
    placeholder: 'FILE',
    description: "file whose first line is the user's password",
  },
  {
    name: 'dial-timeout',
    type: 'string',
    placeholder: 'DURATION',
    description: 'how long to wait for a connection (default 2s)',
    environment: 'ETCDCTL_DIAL_TIMEOUT',
  },
  {
    name: 'command-timeout',
    type: 'string',
    placeholder: 'DURATION',
    description: 'how long to wait for a response (default 5s)',
    environment: 'ETCDCTL_COMMAND_TIMEOUT',
  },
  {
    name: 'keepalive-time',
    type: 'string',
    placeholder: 'DURATION',
    description:
      'interval of keepalive pings (default 2s; at least 10s is used, because servers forbid shorter intervals)',
    environment: 'ETCDCTL_KEEPALIVE_TIME',
  },
  {
    name: 'keepalive-timeout',
    type: 'string',
    placeholder: 'DURATION',
    description:
      'how long to wait for the response to a keepalive ping before the connection counts as lost (default 6s)',
    environment: 'ETCDCTL_KEEPALIVE_TIMEOUT',
  },
] as const satisfies readonly ConnectionFlag[];

export type ConnectionFlagName = (typeof connectionFlags)[number]['name'];

/** The values of given flags, by name. */
export type GivenFlags = Pick<ReadonlyMap<ConnectionFlagName | 'context', string | boolean>, 'get' | 'has'>;
export type Environment = Readonly<Record<string, string | undefined>>;

/** Values from a saved context or from the host's files. Flags and variables override them. */
export interface ConnectionDefaults {
  /** The name of the source in messages: `context prod`, `kubeadm`. */
  readonly source: string;
  readonly values: ReadonlyMap<ConnectionFlagName, string>;
}

/** A value, and its source as messages name it: `--cacert` or `ETCDCTL_CACERT`. */
export interface Setting {
  readonly value: string;
  readonly source: string;
  readonly level: 'flag' | 'environment' | 'defaults';
}

/**
 * Returns the value of a flag, else of its variable. An empty variable counts as unset, as in etcdctl. When
 * both are set, etcdctl refuses to run. Here the flag wins, because a typed flag is what the user wants now.
 */
export function findSetting(
  name: ConnectionFlagName,
  flags: GivenFlags,
  env: Environment,
): Setting | undefined {
  const given = flags.get(name);
  if (given !== undefined) {
    return { value: String(given), source: `--${name}`, level: 'flag' };
  }
  const flag: ConnectionFlag | undefined = connectionFlags.find((each) => each.name === name);
  const variable = flag?.environment;
  const value = variable === undefined ? undefined : env[variable];
  return variable === undefined || value === undefined || value === ''
    ? undefined
    : { value, source: variable, level: 'environment' };
}

/** The defaults that no longer apply when the flag before them is given. */
const overruled: Partial<Record<ConnectionFlagName, readonly ConnectionFlagName[]>> = {
  cert: ['key'],
  key: ['cert'],
  user: ['password-file'],
  password: ['password-file'],
};

/**
 * Removes the defaults that flags and variables override. A certificate is never mixed with the key of
 * another certificate.
 */
export function removeOverruled(
  defaults: ConnectionDefaults,
  flags: GivenFlags,
  env: Environment,
): ConnectionDefaults {
  const values = new Map(defaults.values);
  for (const { name } of connectionFlags) {
    if (findSetting(name, flags, env) !== undefined) {
      for (const gone of [name, ...(overruled[name] ?? [])]) {
        values.delete(gone);
      }
    }
  }
  return { ...defaults, values };
}

/** The flags that name the cluster and the user. */
export const ofCluster: readonly ConnectionFlagName[] = [
  'endpoints',
  'cacert',
  'cert',
  'key',
  'insecure-skip-tls-verify',
  'insecure-transport',
  'user',
];
