// Runs the transition table in TABLE, whose lines are FROM ACTION TO N ACCEPTED.
#include <sstream>

#include "tla.hpp"

struct Row {
  int to = 0, n = 0, is_accepted = 0;
};

struct Machine : tla::Driver {
  std::map<std::pair<int, std::string>, Row> table;
  Row last;

  void start(const tla::Value& /*state*/) override { last = {}; }

  void perform(const tla::Step& step) override {
    last = table.at({last.to, step.action});
    if (last.is_accepted == 0) throw tla::Refused("no");
  }

  tla::Value state() override { return std::map<std::string, int>{{"n", last.n}}; }
};

int main(int /*count*/, char** arguments) {
  Machine machine;
  std::istringstream lines(std::getenv("TABLE"));
  std::pair<int, std::string> key;
  for (Row row; lines >> key.first >> key.second >> row.to >> row.n >> row.is_accepted;) machine.table[key] = row;
  const std::vector<std::string> failures = tla::test(machine, arguments[1]);
  for (const std::string& failure : failures) std::cerr << failure << '\n';
  return failures.empty() ? 0 : 1;
}
