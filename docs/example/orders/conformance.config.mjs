export default {
  spec: "Order.tla",
  cfg: "Order.cfg",
  fromLog: ({ order, event, status }) => ({
    run: order,
    action: event,
    state: { status },
    // If the log does not contain the start of an order, its other events follow a gap.
    ...(event === "Create" ? { id: order } : { needs: order }),
  }),
};
