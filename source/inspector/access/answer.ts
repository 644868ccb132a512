import type { AccessChange } from '../../actions/access/change.js';
import { permissionTypes, rootName } from '../../actions/access/rights.js';
import { parseTtl, ttlForms } from '../../actions/edit/parse-ttl.js';
import { prefixEnd, rangeEnd, rangeStart } from '../../base/bytes/byte-string.js';
import { parseKeyOrLiteral } from '../../base/text/parse-key-text.js';
import type { Question } from './state.js';

/** An answer leads to a change, or to a question: the next question, or the same question with a problem. */
type Answered =
  { readonly change: AccessChange } | { readonly question: Question; readonly problem?: string };

export function applyAnswer(question: Question, text: string): Answered {
  const name = text.trim();
  const ifNamed = (answered: Answered): Answered => (name === '' ? { question } : answered);
  switch (question.kind) {
    case 'ttl': {
      const ttlSeconds = parseTtl(name);
      return ttlSeconds === undefined
        ? { question, problem: `type ${ttlForms}` }
        : { change: { kind: 'grant-lease', ttlSeconds } };
    }
    case 'user-name':
      return ifNamed({ question: { kind: 'password', user: name, isNew: true } });
    case 'role-name':
      return ifNamed({ change: { kind: 'add-role', role: name } });
    case 'role-of-user':
      return ifNamed({ change: { kind: 'grant-role', user: question.user, role: name } });
    case 'permission':
      return applyPermission(question, text);
    case 'password':
      return applyPassword(question, text);
    case 'root-password':
      return {
        change: { kind: 'enable-auth', proof: text === '' ? undefined : { name: rootName, password: text } },
      };
  }
}

function applyPermission(question: Extract<Question, { kind: 'permission' }>, text: string): Answered {
  const [, type = '', typed] = /^\s*(\S+)\s+(.*\S)\s*$/u.exec(text) ?? [];
  const permType = permissionTypes.get(type);
  if (permType === undefined || typed === undefined) {
    return { question, problem: 'type read, write or readwrite, and then a key or a prefix with *' };
  }
  const key = parseKeyOrLiteral(typed.replace(/\*$/u, ''));
  const end = typed.endsWith('*') ? rangeEnd(prefixEnd(key)) : new Uint8Array();
  const permission = { permType, key: rangeStart(key), rangeEnd: end };
  return { change: { kind: 'grant-permission', role: question.role, permission } };
}

function applyPassword(
  { user, isNew, first }: Extract<Question, { kind: 'password' }>,
  password: string,
): Answered {
  const question = { kind: 'password', user, isNew } as const;
  if (first === undefined) {
    if (password !== '') {
      return { question: { ...question, first: password } };
    }
    return isNew ? { change: { kind: 'add-user', user, password: undefined } } : { question };
  }
  return first === password
    ? { change: { kind: isNew ? 'add-user' : 'change-password', user, password } }
    : { question, problem: 'the two passwords differ; type it again' };
}
