// Takes the program along the steps of {{spec}}.tla. In CMakeLists.txt:
//
//   find_package(Threads REQUIRED)
//   add_executable(conformance conformance/model.cpp)
//   target_compile_features(conformance PRIVATE cxx_std_17)
//   target_link_libraries(conformance PRIVATE Threads::Threads)
//
// For ctest: add_test(NAME conformance COMMAND conformance test WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})

#include <iostream>
#include <stdexcept>
#include <string>

#include "tla.hpp"

class Model : public tla::Driver {
 public:
  // Puts the system into its initial state, whatever it was doing.
  void start(const tla::Value& /*state*/) override {
    throw std::logic_error("write this part of the driver: start");
  }

  // Takes a step, or throws tla::Refused("full") when the system refuses it.
  void perform(const tla::Step& step) override {
    {{if}} (step.action == "{{action}}") throw std::logic_error("write this part of the driver: {{call}}");
    else throw std::logic_error("there is no action " + step.action);
  }

  // Shows some or all of {{variables}}.
  tla::Value state() override {
    throw std::logic_error("write this part of the driver: state");
  }
};

int main(int count, char** arguments) {
  Model model;
  if (count < 2 || std::string(arguments[1]) != "test") return tla::drive(model);
  const auto failures = tla::test(model, "conformance/{{spec}}.graph.json");
  for (const std::string& failure : failures) std::cerr << failure << '\n';
  return failures.empty() ? 0 : 1;
}
