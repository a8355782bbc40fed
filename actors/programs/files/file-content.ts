/** The content of a file. Of a large one only the size is kept, and it reads as zeros. */

/** The most bytes that a program reads or writes at once, and that a pipe takes until its writer waits. As in Linux. */
export const pieceBytes = 65_536;
/** A piece of zeros. All readers share it. */
export const zeroPiece = '\0'.repeat(pieceBytes);
const sizeMark = '\0size=';

/** Returns the content of a file with only zeros. */
export function zeros(bytes: number): string {
  return bytes <= pieceBytes ? zeroPiece.slice(0, bytes) : `${sizeMark}${bytes}`;
}

/** Returns whether only the size of a file is kept. */
export function isSizeOnly(content: string): boolean {
  // Looking into a long text that was appended to would copy it.
  return content.length < 40 && content.startsWith(sizeMark);
}

/** Returns the size of a file's content. */
export function sizeOfContent(content: string): number {
  return isSizeOnly(content) ? Number(content.slice(sizeMark.length)) : content.length;
}

/** Returns a file's content with more text at its end. Many zeros in a row are only counted. */
export function appendContent(content: string, text: string): string {
  const areZeros = text === zeroPiece && zeroPiece.startsWith(content);
  return areZeros || isSizeOnly(content) ? zeros(sizeOfContent(content) + text.length) : content + text;
}
