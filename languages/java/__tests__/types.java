import java.util.List;
import java.util.Map;
import tla.Tla;

class Use {
  Spec.State use(Tla.Step step, Tla.Trace trace) {
    if (step.action().equals(Spec.ACTION_PUT)) {
      Spec.PutArgs args = Tla.as(Spec.PutArgs.class, step.args());
      trace.step(Spec.ACTION_PUT, args, () -> Map.of(Spec.VAR_ITEMS, List.of(args.item())));
    }
    return new Spec.State(List.of(), List.of());
  }
}
