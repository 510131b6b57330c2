#include "spec.hpp"

tla::Value use(const tla::Step& step, tla::Trace& trace) {
  namespace spec = bounded_queue;
  if (step.action == spec::action_put) {
    const auto args = step.args.as<spec::PutArgs>();
    trace.step(spec::action_put, {{"item", args.item}}, {{spec::var_items, std::vector{args.item}}});
  }
  return spec::State{std::vector<std::string>(), std::vector<std::string>()};
}
