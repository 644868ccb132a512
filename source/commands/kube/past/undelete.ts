import { KindCatalog } from '../../../kubernetes/objects/catalog.js';
import { commandText } from '../../../messages/command-text.js';
import { onExamined } from '../../../messages/typed-command.js';
import { undeleteKeys } from '../../change/undelete/command.js';
import type { UndeleteInvocation } from '../../change/undelete/key-operand.js';
import type { Invocation } from '../../shared/command.js';
import { write } from '../../shared/output/write.js';
import { addPastFlags } from '../../shared/past.js';
import { describeMissing } from '../get.js';
import { findObject, parseObjectName, suggestNamespace, toKeyInvocation } from './find-object.js';

/** `kube undelete`: `undelete` of an object's key. A namespace comes back with its contents. */
export function runKubeUndelete(typed: Invocation): Promise<number> {
  const invocation = toKeyInvocation(typed, ['yaml', 'json']);
  const { operands, io } = invocation;
  if (operands.length === 0) {
    return undeleteKeys.run(invocation);
  }
  const name = parseObjectName(operands);
  const flags = new Map([...invocation.flags].filter(([flag]) => flag !== 'namespace'));
  const kind = new KindCatalog().find(name.type)?.kind;
  if (kind === 'Namespace') {
    return undeleteKeys.run({ ...invocation, operands: [], flags: flags.set('namespace', name.name) });
  }
  const named: UndeleteInvocation = {
    ...invocation,
    operands: [`${name.type}/${name.name}`],
    flags,
    findKey: async (client, target) => {
      const found = await findObject(name, client, target, invocation);
      const elsewhere = invocation.flags.has('namespace')
        ? undefined
        : await suggestNamespace(found, io.signal);
      await write(
        io.stderr,
        elsewhere === undefined ? '' : `${describeMissing(found.object)}; ${elsewhere}\n`,
      );
      if (kind === 'CustomResourceDefinition') {
        const list = commandText(onExamined('undelete'), addPastFlags(target.commandFlags, flags));
        await write(
          io.stderr,
          `This is only the definition. To get its resources too, choose its incident from: ${list}\n`,
        );
      }
      return found.key;
    },
  };
  return undeleteKeys.run(named);
}
