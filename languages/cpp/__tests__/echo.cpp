// A driver that echoes each value it receives as its state, and records it.
#include <cstdlib>
#include "tla.hpp"

class Echo : public tla::Driver {
 public:
  void start(const tla::Value& state) override { v_ = state["v"]; }
  void perform(const tla::Step& step) override {
    v_ = step.args["v"];
    if (step.action == "Signed") v_ = v_.as<__int128>();
    if (step.action == "Unsigned") v_ = v_.as<unsigned __int128>();
    if (step.action == "Large") v_ = tla::Value::integer(v_.digits());
    trace_.step(step.action, {{"v", v_}}, {{"v", v_}});
  }
  tla::Value state() override { return {{"v", v_}}; }

 private:
  tla::Trace trace_{"Echo", std::getenv("TLA_TRACE")};
  tla::Value v_ = 0;
};

int main() {
  Echo echo;
  return tla::drive(echo);
}
