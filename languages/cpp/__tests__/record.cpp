// Records a trace configured by environment variables, between two stdout lines.
#include <cstdlib>
#include <iostream>
#include <sstream>
#include <stdexcept>
#include <string>
#include <vector>

#include "tla.hpp"

int main() {
  std::cout << "before" << std::endl;
  tla::TraceOptions options;
  if (const char* bytes = std::getenv("MAX_BYTES")) options.max_bytes = std::stoull(bytes);
  if (const char* keep = std::getenv("KEEP")) options.keep = std::stoul(keep);
  {
    tla::Trace trace("Lock", std::getenv("TLA_TRACE"), options);
    const std::string client(std::stoul(std::getenv("SIZE")), 'c');
    for (int steps = std::stoi(std::getenv("STEPS")); steps > 0; --steps) trace.step("Acquire", {{"c", client}});
    const char* numbers = std::getenv("NUMBERS");
    std::istringstream words(numbers == nullptr ? "" : numbers);
    for (std::string word; words >> word;) {
      if (word[0] == '-') trace.step("Acquire", {{"c", std::stoll(word)}});
      else trace.step("Acquire", {{"c", std::stoull(word)}});
    }
    if (std::getenv("CALLS") != nullptr) {
      tla::Call first = trace.begin("Acquire", {{"c", "a"}});
      trace.begin().end("Acquire", {{"c", "b"}});
      trace.step("Acquire", {{"c", "c"}});
      first.end();
      trace.begin("Acquire", {{"c", "d"}}).had_no_effect();
      trace.begin().end({}, {}, {{"holder", "a"}});
      trace.begin("Acquire", {{"c", "f"}}).end({}, {}, {{"holder", "f"}});
      trace.begin("Acquire", {{"c", "x"}}).end({}, {{"c", "g"}});
      const tla::Call open = trace.begin("Acquire", {{"c", "e"}});
    }
    if (std::getenv("INHERIT") != nullptr) {
      std::vector<std::string> key{"a"};
      tla::Call read = trace.begin({}, {{"k", key}, {"v", 0}});
      key[0] = "changed";
      read.end("Read", {{"v", 1}});
      trace.begin({}, {{"k", "b"}}).end("Read");
      trace.begin({}, {{"k", "c"}}).end({}, {}, {{"holder", "c"}});
      trace.begin({}, {{"k", "d"}}).end();
      trace.begin({}, {{"k", "e"}}).had_no_effect();
      trace.begin({}, {{"k", []() -> int { throw std::runtime_error("lost"); }}}).end("Read", {{"v", 2}});
      trace.begin().end({}, {{"v", 3}});
    }
  }
  std::cout << "after" << std::endl;
}
