import { connectionFlags as flagTable } from '../../etcd/connect/flags.js';
import type { FlagSpec } from './command.js';

export const connectionOrder =
  'Commands that connect to a cluster take these flags. Without them, etcdscope uses the first of these that it finds: ' +
  "ETCDCTL_ENDPOINTS, the saved context in use, the etcd that this host's files describe, and 127.0.0.1:2379.";

export const connectionFlags: readonly FlagSpec[] = [
  ...flagTable,
  {
    name: 'context',
    type: 'string',
    placeholder: 'CONTEXT',
    description: 'connect to this saved context, even if ETCDCTL_* variables are set; see etcdscope context',
  },
  {
    name: 'discovery-srv',
    short: 'd',
    type: 'string',
    placeholder: 'DOMAIN',
    description: "take the endpoints from this domain's DNS SRV records",
  },
  {
    name: 'discovery-srv-name',
    type: 'string',
    placeholder: 'NAME',
    description: 'suffix of the service name in the SRV records',
  },
  {
    name: 'insecure-discovery',
    type: 'boolean',
    isOnByDefault: true,
    description: 'accept SRV records of endpoints without TLS (default true)',
  },
];
