// Original file: shoal/v1/link.proto


export interface PackageQuery {
  /**
   * The package that a step should install.
   */
  'name'?: (string);
  /**
   * ID and VERSION_ID of /etc/os-release: "debian-12".
   */
  'system'?: (string);
  /**
   * As Debian names it: "amd64".
   */
  'architecture'?: (string);
}

export interface PackageQuery__Output {
  /**
   * The package that a step should install.
   */
  'name': (string);
  /**
   * ID and VERSION_ID of /etc/os-release: "debian-12".
   */
  'system': (string);
  /**
   * As Debian names it: "amd64".
   */
  'architecture': (string);
}
