// @ts-check
// Unicode can write a name in several forms: "é" is one character or two.

/**
 * Returns the name that a text equals, or else the only name of which it is another form.
 * @param {string[]} names
 * @param {string | undefined} text
 */
export function spelled(names, text) {
  const form = String(text).normalize();
  const alike = names.filter(name => name.normalize() === form);
  return alike.length === 1 ? alike[0] : alike.find(name => name === text);
}
