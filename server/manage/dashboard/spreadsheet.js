// Writes a CSV file so that a double click opens it correctly in this person's spreadsheet.

const BYTE_ORDER_MARK = "\ufeff";

/**
 * Excel takes a file for UTF-8 only if it has a byte order mark. Where numbers have a decimal
 * comma, it splits rows at semicolons.
 * @param {string[]} parts whole rows with commas, in which a cell with a semicolon has quotes
 */
export function forSpreadsheet(parts) {
  const separator = new Intl.NumberFormat(navigator.language).format(0.5).includes(",") ? ";" : ",";
  const isAscii = parts.every((part) => !/\P{ASCII}/u.test(part));
  return [isAscii ? "" : BYTE_ORDER_MARK,
    ...parts.map((part) => part.replace(/"[^"]*"|,/g, (all) => (all === "," ? separator : all)))];
}
