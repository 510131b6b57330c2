declare module "njre" {
  const njre: {
    /** Resolves to the directory with the unpacked files. */
    readonly install: (
      version: number,
      options: { readonly type: "jre"; readonly installPath: string; readonly os?: string },
    ) => Promise<string>;
  };
  export default njre;
}
