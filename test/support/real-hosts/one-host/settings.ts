/** etcd's variables for the members of a cluster of three. */

export const memberNumbers = [1, 2, 3];

export type Variables = Readonly<Record<string, string>>;

interface Addresses {
  readonly name: string;
  readonly client: string;
  readonly peer: string;
}

function describeMember(locate: (number: number) => Addresses, number: number) {
  const { name, client, peer } = locate(number);
  return {
    ETCD_NAME: name,
    ETCD_ADVERTISE_CLIENT_URLS: client,
    ETCD_INITIAL_ADVERTISE_PEER_URLS: peer,
    ETCD_LISTEN_CLIENT_URLS: client,
    ETCD_LISTEN_PEER_URLS: peer,
    ETCD_INITIAL_CLUSTER: memberNumbers
      .map(locate)
      .map((each) => `${each.name}=${each.peer}`)
      .join(),
    ETCD_INITIAL_CLUSTER_STATE: 'new',
  };
}

/** The members know each other by the host names etcd1 to etcd3, which only their network resolves. */
export function describeOnOwnNetwork(number: number, prefix = 'node') {
  const locate = (each: number) => ({
    name: `${prefix}${each}`,
    client: `http://etcd${each}:2379`,
    peer: `http://etcd${each}:2380`,
  });
  return {
    ...describeMember(locate, number),
    ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379',
    ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2380',
  };
}

/** The ports are those of etcd's Procfile, so the first member has the default port. */
export function describeOnLoopback(number: number) {
  const locate = (each: number) => ({
    name: `node${each}`,
    client: `http://127.0.0.1:${each === 1 ? '' : each}2379`,
    peer: `http://127.0.0.1:${each}2380`,
  });
  return describeMember(locate, number);
}

/** Returns the same settings as flags. */
export const formatFlags = (variables: Variables): string =>
  Object.entries(variables)
    .map(([name, value]) => `--${name.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-')} ${value}`)
    .join(' ');

export const formatVariables = (variables: Variables): string[] =>
  Object.entries(variables).map(([name, value]) => `${name}=${value}`);
