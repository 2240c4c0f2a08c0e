/** Size limit of all files of one import together, in bytes. */
export const largestCertificateFiles: number = 1024 * 1024;
