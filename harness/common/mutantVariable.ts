/** Returns CONFORMANCE_MUTANT for a recorded program. Without --mutant it is inherited, as by a driver program. */
export const mutantVariable = (mutant: string | undefined): { readonly CONFORMANCE_MUTANT: string } => ({
  CONFORMANCE_MUTANT: mutant ?? process.env["CONFORMANCE_MUTANT"] ?? "",
});
