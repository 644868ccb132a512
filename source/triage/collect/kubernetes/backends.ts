/** Checks the Services behind webhooks and aggregated APIs. */

import { listAt, textAt, valueAt } from '../../../kubernetes/codec/tree.js';
import type { BackendEvidence, ReadObjects, ServiceName } from '../../evidence/kubernetes/evidence.js';
import { serviceText } from '../../evidence/kubernetes/names.js';
import { type ObjectReader, rangeOf } from './read-objects.js';

/** More services than this are not looked up. */
const servicesMax = 500;
const slicesMax = 1_000;
/** The most Services that are read to find the name of a missing Service in another namespace. */
const searchedMax = 5_000;

interface SliceCount {
  readonly service: string;
  readonly ready: number;
  readonly waiting: number;
}

/** Finds out which of the services have an endpoint that is ready. */
export async function readBackends(
  reader: ObjectReader,
  services: readonly ServiceName[],
): Promise<readonly BackendEvidence[]> {
  const unique = [...new Map(services.map((service) => [serviceText(service), service])).values()];
  const byNamespace = Map.groupBy(unique.slice(0, servicesMax), ({ namespace }) => namespace);
  const found = await Promise.all(
    [...byNamespace].map(async ([namespace, group]) => {
      const slices = await readSlices(reader, namespace);
      return Promise.all(group.map((service) => judgeService(reader, service, slices)));
    }),
  );
  const unread = unique.slice(servicesMax).map(
    (service): BackendEvidence => ({
      service,
      state: 'unknown',
      waiting: 0,
      ports: [],
      otherNamespaces: [],
    }),
  );
  return addOtherNamespaces(reader, [...found.flat(), ...unread]);
}

async function addOtherNamespaces(
  reader: ObjectReader,
  backends: readonly BackendEvidence[],
): Promise<readonly BackendEvidence[]> {
  if (!backends.some(({ state }) => state === 'no-service')) {
    return backends;
  }
  const range = rangeOf('services', [], searchedMax);
  const { items } = await reader.read(range, (_, { namespace, name }) => [{ namespace, name }]);
  return backends.map((backend) => {
    const alike = items.filter(({ name }) => backend.state === 'no-service' && name === backend.service.name);
    return { ...backend, otherNamespaces: alike.map(({ namespace }) => namespace) };
  });
}

async function readSlices(reader: ObjectReader, namespace: string): Promise<ReadObjects<SliceCount>> {
  const fields = ['metadata.labels', 'endpoints.addresses', 'endpoints.conditions'];
  return reader.read(rangeOf('endpointslices', fields, slicesMax, namespace), (slice) => {
    const endpoints = listAt(slice, 'endpoints');
    // A condition that is not set means that the endpoint is ready.
    const ready = endpoints.filter((each) => valueAt(each, 'conditions', 'ready') !== false).length;
    const service = textAt(slice, 'metadata', 'labels', 'kubernetes.io/service-name');
    return [{ service, ready, waiting: endpoints.length - ready }];
  });
}

async function judgeService(
  reader: ObjectReader,
  service: ServiceName,
  slices: ReadObjects<SliceCount>,
): Promise<BackendEvidence> {
  const own = slices.items.filter((slice) => slice.service === service.name);
  const waiting = own.reduce((sum, slice) => sum + slice.waiting, 0);
  const { state, ports } = await readServiceState(reader, service);
  const backend = { service, waiting, ports, otherNamespaces: [] };
  if (own.some(({ ready }) => ready > 0)) {
    return { ...backend, state: 'ready' };
  }
  const isAllRead = slices.problem === undefined && slices.read >= slices.total;
  return { ...backend, state: state === 'not-ready' && !isAllRead ? 'unknown' : state };
}

type ServiceState = Pick<BackendEvidence, 'state' | 'ports'>;

async function readServiceState(
  reader: ObjectReader,
  { namespace, name }: ServiceName,
): Promise<ServiceState> {
  const range = { ...rangeOf('services', ['spec.type', 'spec.ports'], 1, namespace), name };
  const { items, read, problem } = await reader.read(range, (object): readonly ServiceState[] => {
    const ports = listAt(object, 'spec', 'ports').map((each) => Number(valueAt(each, 'port')));
    const isExternal = textAt(object, 'spec', 'type') === 'ExternalName';
    return [isExternal ? { state: 'elsewhere', ports: [] } : { state: 'not-ready', ports }];
  });
  return items[0] ?? { state: read === 0 && problem === undefined ? 'no-service' : 'unknown', ports: [] };
}
