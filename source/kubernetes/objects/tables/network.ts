import { type KubeMap, listAt, textAt, textsAt, valueAt } from '../../codec/tree.js';
import { defineTable, nameOf, type ObjectTable } from './object-table.js';
import { ageMsOf, ageOf, isSet, joinSome, numberAt } from './read-fields.js';
import { formatLabels, formatSelector } from './selector-text.js';

/** Lists the addresses of a load balancer, and its name where it has no address. */
function balancerAddresses(object: KubeMap): readonly string[] {
  const addresses = listAt(object, 'status', 'loadBalancer', 'ingress').map(
    (each) => textAt(each, 'ip') || textAt(each, 'hostname'),
  );
  return [...new Set(addresses)].filter((address) => address !== '').toSorted();
}

/** Time that a cloud provider may take to assign the address of a load balancer. */
const balancerGraceMs = 300_000;

const services = defineTable({
  columns: 'Name, Type, Cluster-IP, External-IP, Port(s), Age, +Selector',
  reads: ['spec', 'status.loadBalancer'],
  cells: (service, nowMs) => {
    const ports = listAt(service, 'spec', 'ports').map((port) => {
      const nodePort = numberAt(port, 'nodePort');
      return `${numberAt(port, 'port')}${nodePort > 0 ? `:${nodePort}` : ''}/${textAt(port, 'protocol')}`;
    });
    return [
      nameOf(service),
      textAt(service, 'spec', 'type'),
      textsAt(service, 'spec', 'clusterIPs')[0] ?? '<none>',
      externalAddress(service),
      ports.join(',') || '<none>',
      ageOf(service, nowMs),
      formatLabels(valueAt(service, 'spec', 'selector')),
    ];
  },
  isHealthy: (service, nowMs) =>
    externalAddress(service) !== '<pending>' || ageMsOf(service, nowMs) < balancerGraceMs,
});

function externalAddress(service: KubeMap): string {
  const external = textsAt(service, 'spec', 'externalIPs');
  switch (textAt(service, 'spec', 'type')) {
    case 'ClusterIP':
    case 'NodePort':
      return external.join(',') || '<none>';
    case 'LoadBalancer':
      return [...balancerAddresses(service), ...external].join(',') || '<pending>';
    case 'ExternalName':
      return textAt(service, 'spec', 'externalName');
    default:
      return '<unknown>';
  }
}

const endpoints = defineTable({
  columns: 'Name, Endpoints, Age',
  reads: ['subsets.addresses.ip', 'subsets.ports.port'],
  cells: (object, nowMs) => {
    const subsets = listAt(object, 'subsets');
    const all = subsets.flatMap((subset) => {
      const addresses = listAt(subset, 'addresses').map((address) => textAt(address, 'ip'));
      const ports = listAt(subset, 'ports').map((port) => numberAt(port, 'port'));
      return ports.length === 0
        ? addresses
        : ports.flatMap((port) =>
            addresses.map((ip) => (ip.includes(':') ? `[${ip}]:${port}` : `${ip}:${port}`)),
          );
    });
    return [nameOf(object), subsets.length === 0 ? '<none>' : joinSome(all, 3), ageOf(object, nowMs)];
  },
});

const endpointSlices = defineTable({
  columns: 'Name, AddressType, Ports, Endpoints, Age',
  reads: ['addressType', 'ports.name', 'ports.port', 'endpoints.addresses', 'endpoints.conditions'],
  cells: (slice, nowMs) => {
    const ports = listAt(slice, 'ports').map((port) => {
      const [number, name] = [valueAt(port, 'port'), valueAt(port, 'name')];
      return isSet(number) ? String(number) : isSet(name) ? String(name) : '*';
    });
    const addresses = listAt(slice, 'endpoints').flatMap((endpoint) => textsAt(endpoint, 'addresses'));
    return [
      nameOf(slice),
      textAt(slice, 'addressType'),
      joinSome(ports, 3) || '<unset>',
      joinSome(addresses, 3) || '<unset>',
      ageOf(slice, nowMs),
    ];
  },
  isHealthy: (slice) => {
    const all = listAt(slice, 'endpoints');
    return all.length === 0 || all.some((endpoint) => valueAt(endpoint, 'conditions', 'ready') !== false);
  },
});

const ingresses = defineTable({
  columns: 'Name, Class, Hosts, Address, Ports, Age',
  reads: ['spec.ingressClassName', 'spec.rules.host', 'spec.tls.secretName', 'status.loadBalancer'],
  cells: (ingress, nowMs) => [
    nameOf(ingress),
    textAt(ingress, 'spec', 'ingressClassName') || '<none>',
    ingressHosts(ingress),
    balancerAddresses(ingress).join(','),
    listAt(ingress, 'spec', 'tls').length > 0 ? '80, 443' : '80',
    ageOf(ingress, nowMs),
  ],
});

/** The API server counts rules without a host among the hosts that are left out. */
function ingressHosts(ingress: KubeMap): string {
  const rules = listAt(ingress, 'spec', 'rules').map((rule) => textAt(rule, 'host'));
  const shown = [...rules.entries()].filter(([, host]) => host !== '').slice(0, 3);
  const [third] = shown[2] ?? [rules.length];
  const more = third < rules.length - 1 ? ` + ${rules.length - 3} more...` : '';
  return shown.length === 0 ? '*' : `${shown.map(([, host]) => host).join(',')}${more}`;
}

export const networkTables: Readonly<Record<string, ObjectTable>> = {
  '/endpoints': endpoints,
  '/services': services,
  'discovery.k8s.io/endpointslices': endpointSlices,
  'networking.k8s.io/ingressclasses': defineTable({
    columns: 'Name, Controller, Parameters, Age',
    reads: ['spec'],
    cells: (object, nowMs) => {
      const parameters = valueAt(object, 'spec', 'parameters');
      const group = textAt(parameters, 'apiGroup');
      return [
        nameOf(object),
        textAt(object, 'spec', 'controller'),
        isSet(parameters)
          ? `${textAt(parameters, 'kind')}${group === '' ? '' : `.${group}`}/${textAt(parameters, 'name')}`
          : '<none>',
        ageOf(object, nowMs),
      ];
    },
  }),
  'networking.k8s.io/ingresses': ingresses,
  'networking.k8s.io/ipaddresses': defineTable({
    columns: 'Name, ParentRef',
    reads: ['spec.parentRef'],
    cells: (object) => {
      const parent = valueAt(object, 'spec', 'parentRef');
      const [resource, group] = [textAt(parent, 'resource'), textAt(parent, 'group')];
      const path = [
        group === '' ? resource : `${resource}.${group}`,
        textAt(parent, 'namespace'),
        textAt(parent, 'name'),
      ];
      return [nameOf(object), isSet(parent) ? path.filter((part) => part !== '').join('/') : '<none>'];
    },
  }),
  'networking.k8s.io/networkpolicies': defineTable({
    columns: 'Name, Pod-Selector, Age',
    reads: ['spec.podSelector'],
    cells: (object, nowMs) => [
      nameOf(object),
      formatSelector(valueAt(object, 'spec', 'podSelector')) || '<none>',
      ageOf(object, nowMs),
    ],
  }),
  'networking.k8s.io/servicecidrs': defineTable({
    columns: 'Name, CIDRs, Age',
    reads: ['spec.cidrs'],
    cells: (object, nowMs) => [
      nameOf(object),
      textsAt(object, 'spec', 'cidrs').join(','),
      ageOf(object, nowMs),
    ],
  }),
};
