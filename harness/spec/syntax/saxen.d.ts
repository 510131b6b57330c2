declare module "saxen" {
  export class Parser {
    on(event: "openTag" | "closeTag" | "text", listener: (nameOrText: string) => void): this;
    /** Throws on text that is not XML. */
    parse(xml: string): void;
  }
}
