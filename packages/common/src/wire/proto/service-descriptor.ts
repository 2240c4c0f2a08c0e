/** The references to other types in a protobufjs description of a message, enumeration or service. */
interface Described {
  readonly fields?: Readonly<Record<string, { readonly type: string }>>;
  readonly methods?: Readonly<
    Record<string, { readonly requestType: string; readonly responseType: string }>
  >;
}

/** The output of `npm run gen` for proto/shoal/v1. All names are in one package and unqualified. */
export interface PackageDescriptor {
  readonly nested: {
    readonly shoal: {
      readonly nested: { readonly v1: { readonly nested: Readonly<Record<string, Described>> } };
    };
  };
}

/**
 * Reduces a descriptor to one service and the messages that it uses. The library builds everything in the
 * descriptor, and the command needs only the smallest service.
 */
export function serviceDescriptor(descriptor: PackageDescriptor, service: string): PackageDescriptor {
  const all = descriptor.nested.shoal.nested.v1.nested;
  const needed = new Set([service]);
  // The loop also visits names that are added to the set.
  for (const name of needed) {
    const { fields = {}, methods = {} } = all[name] ?? {};
    for (const { type } of Object.values(fields)) if (Object.hasOwn(all, type)) needed.add(type);
    for (const { requestType, responseType } of Object.values(methods))
      needed.add(requestType).add(responseType);
  }
  const nested = Object.fromEntries(Object.entries(all).filter(([name]) => needed.has(name)));
  return { nested: { shoal: { nested: { v1: { nested } } } } };
}
