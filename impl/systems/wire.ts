import { isDeepStrictEqual } from "node:util";
import { broker } from "../broker/core.ts";

/** Checks that a node would receive each message as it was sent. A simulated network does not encode messages. */
export const wireViolations = (
  sent: readonly { readonly message: object }[],
  decode = broker.decode,
): readonly string[] =>
  sent.flatMap(({ message }) => {
    const text = JSON.stringify(message);
    const decoded = decode(JSON.parse(text));
    return isDeepStrictEqual(decoded, message)
      ? []
      : `sends ${text}, which is decoded as ${JSON.stringify(decoded)}`;
  });
