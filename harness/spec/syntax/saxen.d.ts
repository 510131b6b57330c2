declare module "saxen" {
  export class Parser {
    on(event: "openTag" | "closeTag" | "text", listener: (nameOrText: string) => void): this;
    /** Both throw on text that is not XML. A chunk may end anywhere. */
    write(chunk: string): this;
    end(): void;
  }
}
