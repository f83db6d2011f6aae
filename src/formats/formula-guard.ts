/**
 * Keeps spreadsheets from running a text of a CSV or TSV file as a formula, by an apostrophe before it.
 *
 * A text that already looks guarded gets one more apostrophe, so that `unguarded(guarded(text))` is every text again. Quotes are
 * passed over too, because a spreadsheet removes them where TSV is written without quoting.
 */
const formula = /^['"]*[=+\-@\t\r]/

export function guarded(text: string): string {
  return formula.test(text) ? `'${text}` : text
}

export function unguarded(cell: string): string {
  return cell[0] === "'" && formula.test(cell) ? cell.slice(1) : cell
}
