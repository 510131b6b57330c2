import { ACCESS, type ClassFile, type Reference } from "./patches/classFile.ts";

// The JVM resolves a reference only when it executes it, so a probe finds just the changes to TLC on its own
// path. This resolves every reference in advance.

/** Matches the classes of TLC, SANY and the CommunityModules, as opposed to the libraries in their jars. */
export const TLC_PACKAGES: RegExp = /^(?:tlc2|tla2sany|pcal|util)\//;

type Classes = ReadonlyMap<string, ClassFile>;

/** Describes each class or member of TLC that a class needs, but that `classes` lack or have in another form. */
export const findLinkageErrors = (user: ClassFile, classes: Classes): readonly string[] =>
  user
    .references()
    .filter((reference) => TLC_PACKAGES.test(reference.owner) && !canResolve(reference, user, classes))
    .map(({ owner, member }) => javaName(owner, member?.name));

export const javaName = (owner: string, member?: string): string =>
  owner.replaceAll("/", ".") + (member === undefined ? "" : `.${member}`);

/** Returns the names of a class and of all its supertypes, as far as they are known. */
const hierarchyOf = (name: string, classes: Classes): readonly string[] => {
  const names = new Set([name]);
  for (const type of names) for (const supertype of classes.get(type)?.supertypes ?? []) names.add(supertype);
  return [...names];
};

const OBJECT_METHODS = /^(?:toString|equals|hashCode|getClass|clone|wait|notify|notifyAll)$/;

const packageOf = (name: string): string => name.slice(0, name.lastIndexOf("/") + 1);

const canResolve = ({ owner, member }: Reference, user: ClassFile, classes: Classes): boolean => {
  const file = classes.get(owner);
  if (file === undefined || member === undefined) return file !== undefined;
  if (
    member.kind !== "field" &&
    (member.kind === "interface method") !== ((file.flags & ACCESS.interface) !== 0)
  )
    return false;
  const types = member.name === "<init>" ? [owner] : hierarchyOf(owner, classes);
  for (const type of types.flatMap((name) => classes.get(name) ?? [])) {
    const flags = [...type.fields, ...type.methods].find(
      ({ name, descriptor }) => name === member.name && descriptor === member.descriptor,
    )?.flags;
    if (flags === undefined) continue;
    if (!TLC_PACKAGES.test(type.name) || type === user || (flags & ACCESS.public) !== 0) return true;
    if ((flags & ACCESS.private) !== 0) return type.name.split("$")[0] === user.name.split("$")[0];
    const isInherited =
      (flags & ACCESS.protected) !== 0 && hierarchyOf(user.name, classes).includes(type.name);
    return isInherited || packageOf(type.name) === packageOf(user.name);
  }
  // The members of the JDK's classes, such as `RuntimeException.getMessage`, are not known here.
  const superclasses = types.map((name) => classes.get(name)?.supertypes[0] ?? "java/lang/Object");
  return (
    OBJECT_METHODS.test(member.name) ||
    superclasses.some((name) => name !== "java/lang/Object" && !classes.has(name))
  );
};
