/** The passwords in the URLs of a text. */

/**
 * People write `@`, `/` and `#` into a password without encoding them, so it ends at the last `@`. One that follows a port, a
 * slash or a query is not in a password.
 */
const urlPattern =
  /(:\/\/[^\s/:"[]{0,200}:)(?!\d{1,5}[/?,])((?:(?!:\/\/|@[\w.:-]{1,200}\/@|\?\w{1,40}=)[^\s"]){1,2000})(?=@)/g;
/** The form of Go's driver for MySQL, which has no scheme. */
const dataSourcePattern = /(\w:)([^\s":]{1,200})(?=@(?:tcp|unix)\()/g;

/** Returns whether a value only stands for another one: `$(PASSWORD)`, `${password}`, `$PASSWORD`, `{{ .password }}`. */
export function isReference(value: string): boolean {
  return /^(\$\([\w /.-]+\)?|\$\{[\w.]+\}|\$[A-Z_]+|\{\{[^}]*\}\}|%[sv])$/.test(value);
}

/** Returns a text with another word for each such password. */
export function replaceUrlPasswords(text: string, word: string): string {
  if (!text.includes('@')) return text;
  const replace = (whole: string, before: string, password: string) => (isReference(password) ? whole : before + word);
  return text.replace(urlPattern, replace).replace(dataSourcePattern, replace);
}
