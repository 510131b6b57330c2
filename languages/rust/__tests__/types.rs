pub mod spec;
pub mod tla;

pub fn used(step: &tla::Step, trace: &tla::Trace) {
    if step.action == spec::ACTION_PUT {
        let args: spec::PutArgs = step.args.to();
        let items = [&args.item];
        trace.step(spec::ACTION_PUT, &args.fields(), &[(spec::VAR_ITEMS, &items)]);
    }
}
