/** Encodes a file's content for an operation. */
export function base64(bytes: Uint8Array): string {
  const chunk = 0x8000;
  let text = '';
  for (let at = 0; at < bytes.length; at += chunk) {
    // Spreading the bytes takes several times as long.
    text += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + chunk));
  }
  return btoa(text);
}
