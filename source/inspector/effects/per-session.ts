import type { Services } from './services.js';

/** Creates an object once for each session, on first use, so that effects can share it. */
export function perSession<Shared extends object>(
  create: (services: Services) => Shared,
): (services: Services) => Shared {
  const made = new WeakMap<Services, Shared>();
  return (services) => {
    const shared = made.get(services) ?? create(services);
    made.set(services, shared);
    return shared;
  };
}
