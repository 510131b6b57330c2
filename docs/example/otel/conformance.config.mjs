/** Converts a span's attributes from OTLP's [{ key, value: { stringValue } }] to an object. */
const attributesOf = ({ attributes = [] }) =>
  Object.fromEntries(attributes.map(({ key, value }) => [key, value.stringValue ?? Number(value.intValue)]));

const STEPS = { "lock.acquire": "Acquire", "lock.wait": "Wait", "lock.release": "Release" };

/** Converts a span to an event. Other spans, such as parent spans, get no action and are not steps. */
const eventOf = (span) => {
  const { client, holder, step } = attributesOf(span);
  // Exporters drop spans under load. The service numbers its steps, so a lost span is detected as a gap.
  const place = { id: step ?? span.spanId, needs: step > 1 ? step - 1 : undefined };
  // An export groups spans by service and tracer, so sort them by end time and then by step number.
  place.order = [BigInt(span.endTimeUnixNano), step ?? 0];
  return { ...place, action: STEPS[span.name], args: { c: client }, state: { holder } };
};

export default {
  spec: "../Lock.tla",
  cfg: "../Lock.cfg",
  maySkip: ["session"],
  // Each record is one export, which contains the spans that have ended since the previous export.
  fromLog: ({ resourceSpans = [] }) =>
    resourceSpans
      .flatMap(({ scopeSpans }) => scopeSpans)
      .flatMap(({ spans }) => spans)
      .map(eventOf),
};
