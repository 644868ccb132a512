import { collectFailedReads } from '../../../host/failed-reads.js';
import { isFailingDisk, type StartCause } from '../../evidence/start/cause.js';

/** Drops the causes of an examination in which a read has failed. A failing disk stays, because it explains that read. */
export async function dropUnreadCauses<T extends { readonly causes: readonly StartCause[] }>(
  examine: () => Promise<T>,
): Promise<T> {
  const { value, failed } = await collectFailedReads(examine);
  return failed.length === 0
    ? value
    : { ...value, causes: value.causes.filter(({ id }) => isFailingDisk(id)) };
}
