/** Keeps secrets out of a log: those that are known, and what looks like one. */

/** What looks like a secret, and what stands in its place. */
const patterns: readonly (readonly [RegExp, string])[] = [
  // The user and the password of a URL.
  [/(\b[a-z][a-z0-9+.-]{0,20}:\/\/)[^\s/@"\\]{1,300}@/gi, '$1'],
  // A header. Words after "bearer" or "basic" are shorter.
  [/\b(Bearer|Basic) [\w~+/.=-]{16,}/gi, '$1 …'],
  [/-----BEGIN [A-Z0-9 ]{0,40}PRIVATE KEY-----[^-"]*/g, '…'],
  // The same, or a certificate, as a kubeconfig has it.
  [/\bLS0tLS1CRUdJTi[\w+/=]*/g, '…'],
  // A JSON Web Token, and the seed of an nkey.
  [/\beyJ[\w-]{8,}\.[\w-]+\.[\w-]*/g, '…'],
  [/\bS[UAONCX][A-Z2-7]{56}\b/g, '…'],
];

/** A shorter password may be a word that is in every log: it is hidden in URLs only. */
const lengthMin = 8;

/** Returns a function that hides secrets in a line of JSON. `known` are passwords and the like. */
export function secretFilter(known: readonly string[]): (json: string) => string {
  const forms = known
    .filter(({ length }) => length >= lengthMin)
    .flatMap((secret) => [secret, encodeURIComponent(secret)])
    // One secret may contain another.
    .sort((a, b) => b.length - a.length);
  const escaped = new Set(forms.map((secret) => JSON.stringify(secret).slice(1, -1)));
  return (json) => {
    let text = json;
    for (const secret of escaped) text = text.replaceAll(secret, '…');
    for (const [pattern, rest] of patterns) text = text.replace(pattern, rest);
    return text;
  };
}
