/**
 * The text index of one field of one segment: a block file with these sections.
 *
 *     lengths    │ length of the text │ …                    4 bytes for each row; resident
 *     idRanks    │ place of the id among all, sorted │ …     4 bytes for each row; resident
 *     words      │ group │ group │ …                         read as needed
 *     groups     │ first word │ position of its dictionary │ size of its dictionary │ …     resident
 *
 *     group        │ postings of a word │ … │ dictionary │          up to 32 words, sorted by UTF-16 code units
 *     dictionary   │ size of the group's postings │ entry │ … │
 *     entry        │ word │ number of postings │ size of the skips │ size of the blocks │
 *     word         │ code units shared with the word before │ number of others │ code unit │ … │
 *
 *     postings     │ skip │ … │ block │ … │                         a skip for each block, unless there is only one
 *     block        │ packed: rows left out before each posting │ packed: frequency − 1 │       128 postings, or the rest
 *     packed       │ bits of each number, up to 24 │ numbers, lowest bit first, filled up to a byte │
 *     skip         │ last row − that of the block before │ size of the block │ number of impacts │ impact │ … │
 *     impact       │ frequency │ length │
 *
 * The other numbers in `words` and `groups` are varints. The impacts of a block are the postings that no other one beats in
 * frequency and length. One of them has the block's best score under any statistics, which are not known before a search.
 *
 * The positions of words can be added as further sections in the same order, which readers of this format pass over.
 */

export const textFormat = 1
export const textFormatNote = 'textFormat'

export const textSections = {lengths: 'lengths', idRanks: 'idRanks', words: 'words', groups: 'groups'} as const

export const groupWords = 32
export const blockPostings = 128
/** With the 7 bits that may be left of a byte, a packed number fits into a 32-bit integer. */
export const packedBitsMax = 24
export const blockBytesMax = 2 * (1 + (blockPostings * packedBitsMax) / 8)
/** The size of the checksummed blocks of the section `words`. */
export const wordsPageBytes = 2048
