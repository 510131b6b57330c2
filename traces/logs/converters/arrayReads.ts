import type { Convert } from "./convertResult.ts";

/**
 * Notes what a converter reads of an array. The name of a method shows nothing, because `at` and `values` are also
 * common fields, but calling one reads the length.
 */
export class ArrayReads {
  /** Whether it read a name that arrays lack, or listed the keys. */
  asObject = false;
  /** Whether it read the length or an element, or returned the array. */
  asArray = false;
  hasReadElementField = false;
  /** Whether it works on a copy of the array, as a converter program does, so that its reads show nothing. */
  isHidden = false;

  /** Returns a converter that must be called with the array. */
  watch(convert: Convert): Convert {
    return (record, place) => {
      let hasReturned = false;
      let hasListedKeys = false;
      const noteName = (name: string | symbol): void => {
        if (hasReturned || name === "length") this.asArray = true;
        else if (name === "toJSON") this.isHidden = true;
        else if (typeof name === "symbol") return;
        else if (/^\d+$/.test(name)) this.asArray ||= !hasListedKeys;
        else this.asObject ||= !(name in Array.prototype);
      };
      const ofElement: ProxyHandler<object> = {
        get: (element, name): unknown => {
          // A function for lines of text looks for the methods of a string.
          const isField =
            typeof name === "string" && (Object.hasOwn(element, name) || !(name in String.prototype));
          this.hasReadElementField ||= isField && !hasReturned;
          return Reflect.get(element, name);
        },
      };
      const elements = (record as readonly unknown[]).map((element) =>
        typeof element === "object" && element !== null ? new Proxy(element, ofElement) : element,
      );
      const watched = new Proxy(elements, {
        get: (array, name): unknown => (noteName(name), Reflect.get(array, name)),
        has: (array, name) => (noteName(name), Reflect.has(array, name)),
        ownKeys: (array) => {
          if (hasReturned) this.asArray = true;
          else this.asObject = hasListedKeys = true;
          return Reflect.ownKeys(array);
        },
      });
      try {
        return convert(watched, place);
      } catch (error) {
        // `structuredClone` refuses a proxy.
        if (!(error instanceof DOMException && error.name === "DataCloneError")) throw error;
        this.isHidden = true;
        return convert(record, place);
      } finally {
        hasReturned = true;
      }
    };
  }
}
