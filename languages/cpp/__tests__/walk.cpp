// Implements Tanks.tla. ODD selects one of the scenarios in walks.json.
#include <cstdlib>
#include <iostream>
#include <map>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include "tla.hpp"

const std::string odd = std::getenv("ODD") != nullptr ? std::getenv("ODD") : "";

class Tanks : public tla::Driver {
 public:
  std::vector<std::string> chooses() override {
    if (odd == "does not declare its choice" || odd == "leaks from the requested tank") return {};
    return {"Leak"};
  }

  void start(const tla::Value& /*state*/) override {
    level_ = {{"a", 0}, {"b", 0}};
    last_ = "none";
  }

  void perform(const tla::Step& step) override {
    if (step.action == "Leak") {
      // By default, the first non-empty tank leaks.
      std::string tank = level_["a"] > 0 ? "a" : "b";
      if (odd == "leaks from the requested tank" && step.args.find("t") != nullptr) tank = step.args["t"].as<std::string>();
      return set(level_[tank] > 0, tank, level_[tank] - 1, "leak");
    }
    const auto tank = step.args["t"].as<std::string>();
    if (step.action == "Fill") fill(tank, level_[tank] + step.args["by"].as<int>());
    else set(level_[tank] == 2, tank, 1, "spill");
  }

  tla::Value state() override {
    if (odd == "hides its choice") return std::map<std::string, std::string>{{"last", last_}};
    if (odd == "reports a partial state") return {{"level", tla::at("b", level_["b"])}};
    return {{"level", level_}, {"last", last_}};
  }

 protected:
  void fill(const std::string& tank, int level) {
    if (level == 2 && tank == "b") {
      if (odd == "throws") throw std::runtime_error("no such pump");
      if (odd == "exits") std::_Exit(3);
      if (odd == "exits with status 0") std::exit(0);
      if (odd == "aborts") std::abort();
      if (odd == "segfaults") *static_cast<volatile int*>(nullptr) = 1;
      if (odd == "overflows its stack") fill(tank, level);
      if (odd == "hangs") std::this_thread::sleep_for(std::chrono::seconds(1000));
      if (odd == "deviates" || odd == "deviates and loads") throw tla::Deviates("the second tank is never full");
      if (odd == "reaches a wrong state") level = 1;
    }
    if (level > 2 && level_[tank] == 2 && odd.rfind("spills", 0) == 0) {
      set(true, tank, tank == "b" && odd == "spills too much" ? 0 : 1, "spill");
      throw tla::Instead("Spill", {{"t", tank}});
    }
    if (level > 2 && odd == "deviates at a disabled action") throw tla::Deviates("it overflows");
    set(level <= 2 || (tank == "b" && odd == "accepts a disabled action"), tank, level, "fill");
    if (odd == "reports a stale deviation") throw tla::Deviates("it was slow");
    if (odd == "reports the requested step as instead") throw tla::Instead("Fill", std::map<std::string, int>());
    if (odd == "rejects a step but executes it" && tank == "b") throw tla::Refused("no");
  }

  void set(bool can, const std::string& tank, int level, const std::string& last) {
    if (!can) throw tla::Refused("");
    level_[tank] = level;
    last_ = last;
  }

  std::map<std::string, int> level_;
  std::string last_;
};

class LoadingTanks : public Tanks {
 public:
  void load(const tla::Value& state) override {
    level_ = {{"a", state["level"]["a"].as<int>()}, {"b", state["level"]["b"].as<int>()}};
    last_ = state["last"].as<std::string>();
  }
};

template <class AnyTanks>
int run(int count, char** arguments) {
  AnyTanks tanks;
  if (count < 2) return tla::drive(tanks);
  const std::vector<std::string> failures = tla::test(tanks, arguments[1]);
  for (const std::string& failure : failures) std::cerr << failure << '\n';
  if (failures.empty()) std::cout << "conforms\n";
  return failures.empty() ? 0 : 1;
}

int main(int count, char** arguments) {
  return (odd == "deviates and loads" ? run<LoadingTanks> : run<Tanks>)(count, arguments);
}
