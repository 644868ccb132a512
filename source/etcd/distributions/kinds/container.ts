import type { ContainerHandle } from '../../../host/containers/container.js';
import { message, setting } from '../../../messages/message.js';
import type { Distribution } from '../distribution.js';
import { superviseContainer } from '../supervisors/container.js';
import { renewByHand } from './service.js';

export const defineContainer = (container: ContainerHandle): Distribution => ({
  supervise: (member) => superviseContainer(container, member),
  isManaged: false,
  renewal: renewByHand,
  quota: message`${setting('quota-backend-bytes')} of its container`,
  flagsHint: 'A container keeps its flags and variables, so create it again with the same volumes',
  isContainer: true,
});
