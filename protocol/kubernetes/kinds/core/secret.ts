/** Secrets. */

import { ownField } from '../../../copy-object.ts';
import { keysOf } from '../../../large-maps.ts';
import type { Secret } from '../../../objects.ts';
import { base64Length, encodeBase64 } from '../../base64.ts';
import { type FieldError, invalid, required, tooLong } from '../../field-errors.ts';
import { configMapKey, dns1123Subdomain } from '../../names.ts';
import { ageColumn, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { sizeOf, textOf } from '../../tables/fields.ts';
import { validateImmutableField } from '../../validation/fields.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, omitField } from '../fill-fields.ts';
import { maxBytes, validateImmutable } from './config-map.ts';

/** Secrets, which hold bytes by key. `stringData` is only another way to write them. */
export const secretKind = defineKind<Secret>('secrets', {
  nameRule: dns1123Subdomain,
  defaults: (secret) => fillMissing(withEncodedText(secret), { type: 'Opaque' }),
  validate: validateSecret,
  validateUpdate: (secret, old) => [
    ...validateImmutableField(secret.type, old.type, 'type'),
    ...validateImmutable(secret, old, ['data']),
  ],
  selectableFields: { type: '' },
  table: kindTable([
    nameColumn,
    textColumn('Type', 'What the secret is for.', ({ object }) => textOf(object.type)),
    textColumn('Data', 'How many entries it has.', ({ object }) => sizeOf(object.data)),
    ageColumn,
  ]),
  readiness: 'exists',
});

function withEncodedText(secret: Secret): Secret {
  const { stringData } = secret;
  if (stringData === undefined) return secret;
  const encoded = Object.fromEntries(Object.entries(stringData).map(([key, text]) => [key, encodeBase64(text)]));
  return { ...omitField(secret, 'stringData'), data: { ...secret.data, ...encoded } };
}

/** The required keys of the well-known Secret types. `basic-auth` needs only one of its keys. */
const requiredKeys: Readonly<Record<string, readonly string[]>> = {
  'kubernetes.io/dockercfg': ['.dockercfg'],
  'kubernetes.io/dockerconfigjson': ['.dockerconfigjson'],
  'kubernetes.io/ssh-auth': ['ssh-privatekey'],
  'kubernetes.io/tls': ['tls.crt', 'tls.key'],
  'kubernetes.io/basic-auth': ['username', 'password'],
};

const accountKey = 'kubernetes.io/service-account.name';

function validateSecret({ metadata, data = {}, type = '' }: Secret): FieldError[] {
  const errors: FieldError[] = [];
  let size = 0;
  for (const key of keysOf(data)) {
    for (const message of configMapKey(key)) errors.push(invalid(`data[${key}]`, key, message));
    size += base64Length(data[key] ?? '');
  }
  if (size > maxBytes) errors.push(tooLong('data', maxBytes));
  if (type === 'kubernetes.io/service-account-token' && !metadata.annotations?.[accountKey]) {
    errors.push(required(`metadata.annotations[${accountKey}]`));
  }
  const missing = (ownField(requiredKeys, type) ?? []).filter((key) => !(key in data));
  const isEnough = type === 'kubernetes.io/basic-auth' && missing.length < 2;
  return isEnough ? errors : [...errors, ...missing.map((key) => required(`data[${key}]`))];
}
