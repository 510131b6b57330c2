// Unit tests for tla.hpp.

#include "../tla.hpp"

#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include <array>
#include <atomic>
#include <csignal>
#include <deque>
#include <fstream>
#include <functional>
#include <iostream>
#include <map>
#include <random>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <thread>
#include <tuple>
#include <type_traits>
#include <unordered_map>
#include <utility>
#include <vector>

using tla::Value;

namespace example {

enum class Role { follower, leader };

std::string to_tla(Role role) { return role == Role::leader ? "leader" : "follower"; }

struct Message {
  int term;
  Role from;
};

Value to_tla(const Message& message) { return {{"term", message.term}, {"from", message.from}}; }

void from_tla(const Value& value, Message& message) {
  message.term = value["term"].as<int>();
  message.from = value["from"] == Role::leader ? Role::leader : Role::follower;
}

}  // namespace example

namespace {

namespace fs = std::filesystem;
using tla::detail::Json;

std::string json(const Value& value) {
  std::string text;
  if (const auto problem = Json::write(text, value)) throw tla::Error(*problem);
  return text;
}

std::string error_of(const std::function<void()>& action) {
  try {
    action();
  } catch (const tla::Error& error) {
    return error.what();
  }
  return "none";
}

// ---------------------------------------------------------------------------------------------------------- Values --

TEST(Values, ConvertFromCppValues) {
  EXPECT_EQ(json(true), "true");
  EXPECT_EQ(json(std::uint8_t{200}), "200");
  EXPECT_EQ(json('a'), R"("a")");
  EXPECT_EQ(json("text"), R"("text")");
  EXPECT_EQ(json(std::vector<bool>{true, false}), "[true,false]");
  EXPECT_EQ(json(std::array<int, 2>{2, 1}), "[2,1]");
  EXPECT_EQ(json(std::tuple(1, "a")), R"([1,"a"])");
  EXPECT_EQ(json(std::set<std::string>{"b", "a"}), R"({"#set":["a","b"]})");
  EXPECT_EQ(json(std::unordered_map<int, bool>{{5, true}}), R"({"#map":[[5,true]]})");
  EXPECT_EQ(json(Value{{"b", 1}, {"a", {{"c", 2}}}}), R"({"a":{"c":2},"b":1})");
  EXPECT_EQ(json(example::Message{3, example::Role::leader}), R"({"from":"leader","term":3})");
}

TEST(Values, ConvertToCppValues) {
  const Value value =
      Json::read(R"({"log":[{"term":1}],"votes":{"#set":["b","a","a"]},"next":{"#map":[[2,"x"],[7,"y"]]}})");
  EXPECT_EQ(value["log"][1]["term"].as<int>(), 1);
  EXPECT_EQ(value["votes"].as<std::set<std::string>>(), (std::set<std::string>{"a", "b"}));
  EXPECT_EQ((value["next"].as<std::map<int, std::string>>()), (std::map<int, std::string>{{2, "x"}, {7, "y"}}));
  EXPECT_EQ(value["log"].as<std::deque<Value>>().size(), 1U);
  const std::map<int, bool> sequence = {{1, true}, {2, false}};
  EXPECT_EQ((Value(sequence).as<std::map<int, bool>>()), sequence);
  EXPECT_NE(error_of([] { (void)Value(true).as<std::map<int, int>>(); }), "none");
  EXPECT_EQ(error_of([&] { (void)value["log"].as<int>(); }), "expected an integer, found <<[term |-> 1]>>");
  EXPECT_EQ(error_of([&] { (void)value["log"][0]; }), "no key 0 in <<[term |-> 1]>>");
}

TEST(Values, ConvertIntegersExactlyOrFail) {
  const std::string hint = " is out of range for this type: use a wider type, or digits()";
  EXPECT_EQ(error_of([] { (void)Value(300).as<std::uint8_t>(); }), "300" + hint);
  EXPECT_EQ(error_of([] { (void)Value(-1).as<std::uint64_t>(); }), "-1" + hint);
  const std::string two_to_128 = "340282366920938463463374607431768211456";
  EXPECT_EQ(error_of([&] { (void)Value::integer(two_to_128).as<__uint128_t>(); }), two_to_128 + hint);
  EXPECT_EQ(Value::integer("-00" + two_to_128).digits(), "-" + two_to_128);
  EXPECT_EQ(Value(static_cast<__int128_t>(__uint128_t{1} << 127U)).digits(), "-170141183460469231731687303715884105728");
  EXPECT_NE(Value(UINT64_MAX), Value(INT64_MAX));
  for (const char* text : {"", "-", "1e30", "+1"}) EXPECT_THROW((void)Value::integer(text).digits(), tla::Error);
}

TEST(Values, ConvertToCustomTypes) {
  const std::vector<example::Message> log = {{1, example::Role::leader}, {2, example::Role::follower}};
  EXPECT_EQ(Value(Value(log).as<std::vector<example::Message>>()), log);
  EXPECT_THROW((void)Value("leader").as<example::Message>(), tla::Error);
}

TEST(Values, AreEqualAsInTla) {
  const auto same = [](const char* left, const char* right) { return Json::read(left) == Json::read(right); };
  EXPECT_TRUE(same("[]", "{}"));
  EXPECT_TRUE(same("[]", R"({"#map":[]})"));
  EXPECT_TRUE(same(R"(["a","b"])", R"({"#map":[[2,"b"],[1,"a"]]})"));
  EXPECT_TRUE(same(R"({"a":1,"b":2})", R"({"#map":[["b",2],["a",1]]})"));
  EXPECT_TRUE(same(R"({"#set":[1,[],1]})", R"({"#set":[{},1]})"));
  EXPECT_TRUE(same(R"({"#tup":[12]})", R"([{"#bigint":"12"}])"));
  EXPECT_FALSE(same("[]", R"({"#set":[]})"));
  EXPECT_FALSE(same("[1]", R"(["1"])"));
  EXPECT_FALSE(same(R"({"#map":[[2,"a"]]})", R"(["a"])"));
}

/// Returns a random value nested at most `levels` deep.
Value random_value(std::mt19937& random, int levels) {
  const auto below = [&random](int limit) { return static_cast<int>(random() % static_cast<unsigned>(limit)); };
  const auto list = [&] {
    std::vector<Value> items(static_cast<std::size_t>(below(4)));
    for (Value& item : items) item = random_value(random, levels - 1);
    return items;
  };
  switch (below(levels == 0 ? 3 : 7)) {
    case 0: return static_cast<std::int64_t>(random() * (std::uint64_t{1} << below(32))) * (below(2) * 2 - 1);
    case 1: return below(2) == 0;
    case 2: {
      const std::vector<std::string> parts = {"",     "a", "\"",     "\\", "\n", std::string(1, '\0'),
                                              "\x7f", "é", "\u2028", "😀", "#"};
      return parts[random() % parts.size()] + parts[random() % parts.size()];
    }
    case 3: return list();
    case 4: {
      const std::vector<Value> items = list();
      return std::set<Value>(items.begin(), items.end());
    }
    case 5: {
      std::map<Value, Value> function;
      for (const Value& key : list()) function.emplace(key, random_value(random, levels - 1));
      return function;
    }
    default: return Value{{"x", random_value(random, levels - 1)}, {"y z", random_value(random, levels - 1)}};
  }
}

TEST(Values, RoundTrip) {
  std::mt19937 random(20);
  for (int count = 0; count < 20000; ++count) {
    const Value value = random_value(random, 4);
    const std::string text = json(value);
    ASSERT_EQ(Json::read(text), value) << text;
    ASSERT_EQ(json(Json::read(text)), text);
    ASSERT_TRUE(std::none_of(text.begin(), text.end(), [](char byte) { return byte >= 0 && byte < ' '; })) << text;
  }
}

TEST(Values, InvalidValuesAreRejected) {
  const char* const null = nullptr;
  const auto encoding_error = [](const Value& value) { return error_of([&] { json(value); }); };
  EXPECT_EQ(encoding_error({{"a", std::vector<const char*>{"x", null}}}),
            "a[2]: a null pointer is not a string: use a model value such as \"Nil\"");
  EXPECT_EQ(json(std::numeric_limits<std::uint64_t>::max()), R"({"#bigint":"18446744073709551615"})");
  EXPECT_EQ(encoding_error({{"a", {{"b", "\xed\xa0\x80"}}}}), "a.b: the string is not valid UTF-8");
  EXPECT_EQ(encoding_error({{"#a", 1}}), "the name #a cannot begin with #");
  Value deep;
  for (int level = 0; level < 70; ++level) deep = std::vector<Value>{deep};
  EXPECT_NE(encoding_error(deep).find("this value is nested too deeply"), std::string::npos);
  deep = 1;
  for (int level = 0; level < 70; ++level) deep = Value{{"a", deep}};
  EXPECT_NE(encoding_error(deep).find("this value is nested too deeply"), std::string::npos);
}

TEST(Values, MalformedJsonIsRejected) {
  for (const char* const text :
       {"", "[", "[1,]", "{\"a\"}", "{\"a\":1,\"a\":2}", "1.5", "1e3", "null", "tru", "\"a", "\"\\x\"", "\"\\ud800\"",
        "1 2", "{\"#set\":1}", "{\"#map\":[[1]]}", "{\"#other\":[]}", "{\"#bigint\":\"99999999999999999999x\"}"})
    EXPECT_NE(error_of([&] { Json::read(text); }), "none") << text;
  EXPECT_NE(error_of([&] { Json::read(std::string(100000, '[')); }), "none");
}

// ---------------------------------------------------------------------------------------------------------- Record --

class Record : public testing::Test {
 protected:
  void SetUp() override { fs::create_directories(dir); }
  void TearDown() override { fs::remove_all(dir); }

  std::vector<std::string> lines(const std::string& name = "run.ndjson") const {
    std::ifstream stream(dir / name);
    std::vector<std::string> found;
    for (std::string line; std::getline(stream, line);) found.push_back(line);
    return found;
  }

  const fs::path dir = fs::temp_directory_path() / ("tla-test-" + std::to_string(::getpid()));
  const std::string file = dir / "run.ndjson";
};

TEST_F(Record, WritesTheTraceFormat) {
  {
    tla::TraceOptions options;
    options.constants = {{"Item", std::set<int>{1}}};
    options.purpose = "a test";
    tla::Trace trace("Queue", file, options);
    EXPECT_EQ(trace.step("Put", {{"item", 1}}, {{"items", std::vector<int>{1}}, {"taken", [] { return 5; }}}), "");
    trace.step("Take");
    trace.step("Vote", {}, {{"votes", tla::at("S1", tla::at("term", 2))}});
  }
  EXPECT_EQ(lines(),
            (std::vector<std::string>{
                R"({"format":"tla-trace","version":1,"spec":"Queue","producer":{"name":"tla-conformance/record",)"
                R"("details":{"start":1},"driver":"process )" + std::to_string(getpid()) +
                    R"("},"constants":{"Item":{"#set":[1]}},"purpose":"a test"})",
                R"({"seq":1,"action":"Put","args":{"item":1},"state":{"items":[1],"taken":5}})",
                R"({"seq":2,"action":"Take"})",
                R"({"seq":3,"action":"Vote","state":{"votes":{"#at":[["S1",{"#at":[["term",2]]}]]}}})",
            }));
}

// Must run before any test that forks, because after a fork the recorder queries the file size on every write.
TEST_F(Record, KeepsWhatAnotherProcessHasWritten) {
  tla::TraceOptions options;
  options.max_bytes = 2000;
  tla::Trace trace("Queue", file, options);
  trace.step("Put");
  std::ofstream(file, std::ios::app) << R"({"seq":1000000007,"gap":"another process"})" << std::endl;
  for (int count = 0; count < 100; ++count) trace.step("Put");
  const std::vector<std::string> found = lines();
  for (std::size_t index = 1; index < found.size(); ++index)
    EXPECT_EQ(error_of([&] { Json::read(found[index]); }), "none");
  EXPECT_NE(found.back().find("has reached its limit"), std::string::npos);
}

TEST_F(Record, AssignsMessageIds) {
  tla::TraceOptions options;
  options.node = "S1";
  {
    tla::Trace trace("Queue", file, options);
    const std::string id = trace.step("Send");
    EXPECT_EQ(id, "S1.1");
    EXPECT_EQ(lines().size(), 2U);
    trace.step("Receive", {}, {}, {id, "S2"});
    EXPECT_EQ(lines().back(),
              R"({"seq":2,"node":"S2","nodeSeq":1,"action":"Receive","received":"S1.1","sent":["S2.1"]})");
  }
  tla::Trace trace("Queue", file, options);
  EXPECT_EQ(trace.step("Send"), "S1.1~2");
  EXPECT_EQ(lines("run.ndjson.1").size(), 3U);
}

TEST_F(Record, WritesGapsForInvalidSteps) {
  {
    tla::Trace trace("Queue", file);
    testing::internal::CaptureStderr();
    trace.step("Put", {{"item", "\xff"}});
    trace.step("Put", {{"item", []() -> int { throw std::runtime_error("lost"); }}});
    trace.step("Put");
  }
  EXPECT_EQ(lines()[1], R"({"seq":1,"gap":"Put: item: the string is not valid UTF-8"})");
  EXPECT_EQ(lines()[2], R"({"seq":2,"gap":"Put: lost"})");
  EXPECT_EQ(lines()[3], R"({"seq":3,"action":"Put"})");
  EXPECT_NE(testing::internal::GetCapturedStderr().find("an event is missing from the trace: Put: lost"),
            std::string::npos);
}

TEST_F(Record, IsDisabledWithoutAFile) {
  int calls = 0;
  const auto count = [&calls] { return ++calls; };
  tla::Trace("Queue", nullptr).step("Put", {{"item", count}});
  tla::Trace("Queue", "").step("Put", {{"item", count}});
  tla::Trace("Queue", "/dev/null/run.ndjson").step("Put", {{"item", count}});
  tla::Call call = tla::Trace("Queue", nullptr).begin("Put", {{"item", count}});
  call.end("Put", {{"item", count}});
  call.had_no_effect();
  EXPECT_EQ(calls, 0);
}

TEST_F(Record, RecordsOperationResults) {
  static_assert(!std::is_copy_constructible_v<tla::Call> && std::is_nothrow_move_constructible_v<tla::Call>);
  {
    tla::Trace trace("Queue", file);
    tla::Call put = trace.begin("Put", {{"item", 1}}, "S1");
    tla::Call moved = std::move(put);
    put.end();
    moved.end("Full", {}, {{"size", 3}});
    moved.end();
    moved.had_no_effect();
    trace.begin().end();
    trace.begin().had_no_effect();
    trace.begin("Take").end();
    const tla::Call open = trace.begin("Take");
  }
  const std::vector<std::string> found = lines();
  ASSERT_EQ(found.size(), 6U);
  const auto without_times = [](const std::string& line) {
    return std::regex_replace(line, std::regex(R"(\d{13}\.\d{3}([,}]))"), "time$1");
  };
  EXPECT_EQ(without_times(found[1]),
            R"({"seq":1,"action":"Put","args":{"item":1},"began":time,"node":"S1","id":"call 1"})");
  EXPECT_EQ(without_times(found[2]),
            R"({"seq":2,"action":"Full","state":{"size":3},"began":time,"node":"S1","id":"call 1","ended":time})");
  EXPECT_EQ(without_times(found[3]), R"({"seq":3,"action":"Take","began":time,"id":"call 3"})");
  EXPECT_EQ(without_times(found[4]), R"({"seq":4,"action":"Take","began":time,"id":"call 3","ended":time})");
  EXPECT_EQ(without_times(found[5]), R"({"seq":5,"action":"Take","began":time,"id":"call 5"})");
}

TEST_F(Record, WritesGapsForInvalidOperations) {
  testing::internal::CaptureStderr();
  {
    tla::Trace trace("Queue", file);
    trace.begin("Put", {{"item", "\xff"}}).had_no_effect();
    trace.begin("Take").end("Take", {}, {{"taken", []() -> int { throw std::runtime_error("lost"); }}});
  }
  EXPECT_NE(testing::internal::GetCapturedStderr().find("missing from the trace: Take: lost"), std::string::npos);
  ASSERT_EQ(lines().size(), 4U);
  EXPECT_EQ(lines()[1], R"({"seq":1,"gap":"Put: item: the string is not valid UTF-8"})");
  EXPECT_EQ(lines()[3], R"({"seq":3,"gap":"Take: lost"})");
}

/// Returns a timestamp of a line in microseconds. Json::read cannot parse it, because it has a fraction.
std::int64_t time_of(const std::string& line, const std::string& name) {
  const std::size_t at = line.find("\"" + name + "\":");
  if (at == std::string::npos) return 0;
  std::string digits = line.substr(at + name.size() + 3, 17);
  return std::stoll(digits.erase(13, 1));
}

TEST_F(Record, OrdersOperationsAcrossThreadsAndProcesses) {
  tla::Trace trace("Queue", file);
  const auto use = [&trace] {
    for (int count = 0; count < 1000; ++count) trace.begin("Take").end();
  };
  std::vector<std::thread> threads;
  for (int thread = 0; thread < 3; ++thread) threads.emplace_back(use);
  for (std::thread& thread : threads) thread.join();
  const pid_t child = fork();
  if (child == 0) use(), _exit(0);
  use();
  waitpid(child, nullptr, 0);
  const std::vector<std::string> found = lines();
  ASSERT_EQ(found.size(), 10001U);
  std::int64_t latest = 0;
  std::map<std::int64_t, int> begun;
  for (std::size_t index = 1; index < found.size(); ++index) {
    ASSERT_EQ(found[index].rfind("{\"seq\":" + std::to_string(index) + ",", 0), 0U) << found[index];
    const std::int64_t began = time_of(found[index], "began");
    const std::int64_t ended = time_of(found[index], "ended");
    ASSERT_GT(std::max(began, ended), latest) << found[index];
    latest = std::max(began, ended);
    begun[began] += ended == 0 ? 1 : -1;
  }
  EXPECT_EQ(begun.size(), 5000U);
  EXPECT_TRUE(std::all_of(begun.begin(), begun.end(), [](const auto& call) { return call.second == 0; }));
}

TEST_F(Record, RecordsStepsFromSeveralThreads) {
  {
    tla::Trace trace("Queue", file);
    std::vector<std::thread> threads;
    for (int thread = 0; thread < 4; ++thread)
      threads.emplace_back([&trace, thread] {
        for (int count = 0; count < 5000; ++count) trace.step("Put", {{"thread", thread}, {"count", count}});
      });
    for (std::thread& thread : threads) thread.join();
  }
  const std::vector<std::string> found = lines();
  ASSERT_EQ(found.size(), 20001U);
  std::map<int, int> counts;
  for (std::size_t index = 1; index < found.size(); ++index) {
    const Value event = Json::read(found[index]);
    ASSERT_EQ(event["seq"], index);
    ASSERT_EQ(event["args"]["count"], counts[event["args"]["thread"].as<int>()]++);
  }
}

/// Runs a function in a child process with the given input, and returns its output.
std::string output_of(const std::string& input, const std::function<void()>& run) {
  int in[2];
  int out[2];
  EXPECT_EQ(pipe(in) + pipe(out), 0);
  const pid_t child = fork();
  if (child == 0) {
    dup2(in[0], STDIN_FILENO);
    dup2(out[1], STDOUT_FILENO);
    for (const int end : {in[0], in[1], out[0], out[1]}) close(end);
    run();
    std::exit(0);
  }
  close(in[0]);
  close(out[1]);
  EXPECT_EQ(write(in[1], input.data(), input.size()), static_cast<ssize_t>(input.size()));
  close(in[1]);
  std::string output;
  std::array<char, 4096> part{};
  for (ssize_t count = 0; (count = read(out[0], part.data(), part.size())) > 0;)
    output.append(part.data(), static_cast<std::size_t>(count));
  close(out[0]);
  waitpid(child, nullptr, 0);
  return output;
}

/// Runs a function in a forked process and waits for the process to terminate.
void in_child(const std::function<void()>& run) {
  const pid_t child = fork();
  if (child == 0) {
    run();
    std::abort();
  }
  waitpid(child, nullptr, 0);
}

TEST_F(Record, RecordsStepsFromForkedProcesses) {
  tla::TraceOptions options;
  options.node = "S1";
  tla::Trace trace("Queue", file, options);
  std::set<std::string> ids = {trace.step("Start")};
  std::vector<std::thread> threads;
  for (int thread = 0; thread < 4; ++thread)
    threads.emplace_back([&] {
      in_child([&] {
        for (int count = 0; count < 500; ++count) trace.step("Put", {{"process", getpid()}, {"count", count}});
      });
    });
  for (int count = 0; count < 500; ++count) ids.insert(trace.step("Take"));
  for (std::thread& thread : threads) thread.join();
  ids.insert(trace.step("Take"));
  const std::vector<std::string> found = lines();
  ASSERT_EQ(found.size(), 2503U);
  std::map<Value, int> counts;
  for (std::size_t index = 1; index < found.size(); ++index) {
    const Value event = Json::read(found[index]);
    ASSERT_EQ(event["seq"], index);
    ASSERT_EQ(event["nodeSeq"], index);
    ids.insert(event["sent"][1].as<std::string>());
    if (event["action"] != "Put") continue;
    ASSERT_EQ(event["args"]["count"], counts[event["args"]["process"]]++);
  }
  EXPECT_EQ(ids.size(), 2502U);
}

TEST_F(Record, SupportsForkingBeforeTheFirstStep) {
  // This style re-executes the binary, so no other test has recorded a step in the process.
  testing::FLAGS_gtest_death_test_style = "threadsafe";
  const auto record = [&] {
    tla::Trace trace("Queue", file);
    const pid_t child = fork();
    for (int count = 0; count < 20'000; ++count) trace.step("Put");
    if (child == 0) std::_Exit(0);
    waitpid(child, nullptr, 0);
    const std::vector<std::string> found = lines();
    bool is_complete = found.size() == 40'001;
    for (std::size_t seq = 1; is_complete && seq < found.size(); ++seq)
      is_complete = found[seq] == R"({"seq":)" + std::to_string(seq) + R"(,"action":"Put"})";
    fs::remove_all(dir);
    std::_Exit(is_complete ? 0 : 1);
  };
  EXPECT_EXIT(record(), testing::ExitedWithCode(0), "");
}

TEST_F(Record, LeavesNoPartialLineAfterAKill) {
  tla::Trace trace("Queue", file);
  for (const rlim_t written : {0U, 9U}) {
    trace.step("Take");
    in_child([&] {
      // The kernel signals a process that writes beyond this size.
      const rlimit limit{fs::file_size(file) + written, RLIM_INFINITY};
      std::signal(SIGXFSZ, [](int) { std::raise(SIGKILL); });
      setrlimit(RLIMIT_FSIZE, &limit);
      trace.step("Put");
    });
  }
  trace.step("Take");
  const std::vector<std::string> found = lines();
  ASSERT_EQ(found.size(), 4U);
  for (std::size_t seq = 1; seq < found.size(); ++seq)
    EXPECT_EQ(found[seq], R"({"seq":)" + std::to_string(seq) + R"(,"action":"Take"})");
}

TEST_F(Record, WritesAGapIfAnotherProcessOwnsTheFile) {
  tla::Trace trace("Queue", file);
  trace.step("Put");
  in_child([&] { tla::Trace("Queue", file); });
  trace.step("Put");
  in_child([&] { tla::Trace("Queue", file).step("Take"); });
  trace.step("Put");
  ASSERT_EQ(lines().size(), 5U);
  EXPECT_NE(lines()[3].find(R"("gap":"process )"), std::string::npos);
  EXPECT_FALSE(fs::exists(file + ".1"));
}

TEST_F(Record, SurvivesAKill) {
  in_child([&] {
    tla::Trace trace("Queue", file);
    trace.step("Put");
    const tla::Call call = trace.begin("Take");
    std::raise(SIGKILL);
  });
  EXPECT_EQ(lines().size(), 3U);
}

// ----------------------------------------------------------------------------------------------------------- Driver --

/// Counts from 0 to 2, optionally with one seeded bug.
class Counter : public tla::Driver {
 public:
  explicit Counter(std::string bug = "") : bug_(std::move(bug)) {}

  void start(const Value& state) override { count_ = state["count"].as<int>(); }
  void perform(const tla::Step& step) override {
    std::cout << "noise" << std::endl;
    if (step.action == "Crash") throw std::runtime_error("it has \"crashed\"");
    if (step.action == "Reset") {
      count_ = 0;
      return;
    }
    if (count_ == 2 && bug_ != "accepts a disabled action") {
      if (bug_ == "mutates on reject") count_ = 1;
      throw tla::Refused("full");
    }
    if (bug_ == "aborts" && count_ == 1) std::abort();
    if (bug_ == "recurses" && count_ == 1) {
      // The indirect call and the addition keep the compiler from turning the recursion into a loop.
      static int (*volatile deeper)(int) = [](int depth) { return deeper(depth + 1) + deeper(depth); };
      count_ = deeper(0);
    }
    if (bug_ == "exits" && count_ == 1) std::exit(0);
    if (bug_ == "rejects" && count_ == 1) throw tla::Refused("tired");
    count_ += bug_ == "adds two" && count_ == 0 ? 2 : 1;
  }
  Value state() override {
    if (bug_ == "empty state") return {};
    return {{bug_ == "unknown variable" ? "cnt" : "count", count_}};
  }
  std::vector<std::string> ignores() override { return {"Reset"}; }

 private:
  std::string bug_;
  int count_ = 0;
};

class LoadingCounter : public Counter {
 public:
  void load(const Value& state) override { start(state); }
};

template <class AnyDriver>
std::string run_driver(const std::string& input) {
  return output_of(input, [] {
    std::cerr.setstate(std::ios::failbit);
    const int nowhere = open("/dev/null", O_WRONLY);
    dup2(nowhere, STDERR_FILENO);
    AnyDriver driver;
    std::exit(tla::drive(driver));
  });
}

TEST(Drive, ImplementsTheProtocol) {
  EXPECT_EQ(run_driver<Counter>(R"({"protocol":"tla-driver","version":1}
{"seq":1,"start":{"count":1},"steps":[{"action":"Add","args":{}},{"action":"Add","args":{}}]}
{"seq":4,"steps":[{"action":"Reset","args":{}}]}
)"),
            R"({"protocol":"tla-driver","version":1,"together":true,"bigint":true,"ignores":["Reset"]}
{"seq":1,"state":{"count":1}}
{"seq":2,"state":{"count":2}}
{"seq":3,"refused":"full"}
{"seq":4,"state":{"count":0}}
)");
}

TEST(Drive, LoadsStatesIfSupported) {
  EXPECT_EQ(run_driver<LoadingCounter>(R"({"protocol":"tla-driver","version":1}
{"seq":1,"load":{"count":2},"steps":[]})"),
            R"({"protocol":"tla-driver","version":1,"together":true,"bigint":true,"load":true,"ignores":["Reset"]}
{"seq":1,"state":{"count":2}}
)");
}

TEST(Drive, ReportsDriverFailures) {
  EXPECT_EQ(run_driver<Counter>(R"({"seq":1,"start":{"count":1},"steps":[{"action":"Crash","args":{}}]})"),
            R"({"seq":1,"state":{"count":1}}
{"seq":2,"error":"it has \"crashed\""}
)");
  EXPECT_EQ(run_driver<Counter>("{\"seq\":"),
            "{\"seq\":1,\"error\":\"expected a TLA+ value, at character 8 of the JSON\"}\n");
}

/// Throws the outcome that the step's action names.
class Throwing : public tla::Driver {
 public:
  void start(const Value& /*state*/) override {}
  void perform(const tla::Step& step) override {
    if (step.action == "Deviates") throw tla::Deviates("on purpose");
    if (step.action == "Instead") throw tla::Instead("Lag", {{"by", 2}});
    throw tla::Instead("Skip");
  }
  Value state() override { return {{"level", tla::at("a", 1)}}; }
  std::vector<std::string> chooses() override { return {"Leak"}; }
};

TEST(Drive, ReportsOtherStepsAndKnownDeviations) {
  EXPECT_EQ(run_driver<Throwing>(R"({"protocol":"tla-driver","version":1}
{"seq":1,"start":{},"steps":[{"action":"Deviates","args":{}},{"action":"Instead","args":{}},{"action":"A","args":{}}]}
)"),
            R"({"protocol":"tla-driver","version":1,"together":true,"bigint":true,"chooses":["Leak"]}
{"seq":1,"state":{"level":{"#at":[["a",1]]}}}
{"seq":2,"deviates":"on purpose"}
{"seq":3,"instead":{"action":"Lag","args":{"by":2}}}
{"seq":4,"instead":{"action":"Skip"}}
)");
}

/// Reads a number and then writes it, without a lock.
class Unlocked : public tla::Driver {
 public:
  void start(const Value& /*state*/) override { count_ = 0; }
  void perform(const tla::Step& step) override {
    const int count = count_.load(std::memory_order_relaxed);
    count_.store(count + step.args["n"].as<int>(), std::memory_order_relaxed);
  }
  Value state() override { return {{"count", count_.load()}}; }

 private:
  std::atomic<int> count_ = 0;
};

TEST(Drive, ConcurrentStepsLoseUpdates) {
  if (std::thread::hardware_concurrency() < 2) GTEST_SKIP() << "requires at least two cores";
  constexpr int times = 3000;
  std::string request = R"({"seq":1,"start":{},"steps":[)";
  for (int time = 0; time < times; ++time)
    request += std::string(time == 0 ? "" : ",") +
               R"({"together":[{"action":"Add","args":{"n":1}},{"action":"Add","args":{"n":1}}]})";
  std::istringstream responses(run_driver<Unlocked>(request + "]}\n"));
  std::map<int, int> added;
  int count = 0;
  std::string response;
  std::getline(responses, response);
  for (int time = 0; time < times; ++time) {
    std::getline(responses, response);
    ASSERT_EQ(response, "{\"seq\":" + std::to_string(2 * time + 2) + "}");
    std::getline(responses, response);
    const int next = Json::read(response)["state"]["count"].as<int>();
    ++added[next - std::exchange(count, next)];
  }
  EXPECT_EQ(added.size(), 2U);
  EXPECT_GT(added[1], 0);
  EXPECT_GT(added[2], 0);
  RecordProperty("lost", added[1]);
}

/// Its steps wait for each other, so they would deadlock if executed sequentially.
class Rendezvous : public tla::Driver {
 public:
  void start(const Value& /*state*/) override {}
  void perform(const tla::Step& step) override {
    if (step.action == "Crash") throw std::runtime_error("broken");
    for (++here_; here_ < 3;) std::this_thread::yield();
    if (step.action != "B") throw tla::Refused("not " + step.action);
  }
  Value state() override { return {{"here", here_.load()}}; }

 private:
  std::atomic<int> here_ = 0;
};

TEST(Drive, ConcurrentStepsRespondInRequestOrder) {
  EXPECT_EQ(run_driver<Rendezvous>(
                R"({"seq":1,"start":{},"steps":[{"together":[{"action":"A","args":{}},{"action":"B","args":{}},)"
                R"({"action":"C","args":{}}]},{"together":[{"action":"B","args":{}},{"action":"Crash","args":{}}]}]})"),
            R"({"seq":1,"state":{"here":0}}
{"seq":2,"refused":"not A"}
{"seq":3}
{"seq":4,"refused":"not C","state":{"here":3}}
{"seq":5}
{"seq":6,"error":"broken"}
)");
}

#if defined(__GLIBC__) && !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
/// Leaves enough address space for the stack of only one more thread.
class OutOfThreads : public Rendezvous {
 public:
  void start(const Value& /*state*/) override {
    constexpr std::size_t stack = std::size_t{1} << 30U;
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, stack);
    pthread_setattr_default_np(&attributes);
    std::size_t pages = 0;
    std::ifstream("/proc/self/statm") >> pages;
    const rlim_t bytes = pages * static_cast<std::size_t>(getpagesize()) + stack + stack / 2;
    const rlimit limit{bytes, bytes};
    setrlimit(RLIMIT_AS, &limit);
    alarm(10);
  }
};

TEST(Drive, FailsIfAThreadCannotStart) {
  const std::string responses = run_driver<OutOfThreads>(
      R"({"seq":1,"start":{},"steps":[{"together":[{"action":"A","args":{}},{"action":"B","args":{}},)"
      R"({"action":"C","args":{}}]}]})");
  EXPECT_NE(responses.find(R"({"seq":2,"error":"cannot start a thread: )"), std::string::npos) << responses;
}
#endif

// ------------------------------------------------------------------------------------------------------------- Test --

class GraphTest : public Record {
 protected:
  void SetUp() override {
    Record::SetUp();
    std::ofstream(dir / "Counter.tla") << "a";
    std::ofstream(dir / "Counter.cfg") << "a";
    std::ofstream(dir / "Counter.json") << R"({"format":"tla-graph","version":1,"name":"Counter",
"command":"npx tla-conformance graph",
"sources":[{"file":"./Counter.tla","sum":"e40c292c"},{"file":"./Counter.cfg","sum":"e40c292c"}],
"actions":["Add","Reset"],"modelValues":[],"initial":["a"],
"steps":{"Add":{"action":"Add","args":{}},"Reset":{"action":"Reset","args":{}}},
"states":{"a":{"values":{"count":0},"next":[["Add","b"]]},
"b":{"values":{"count":1},"next":[["Add","c"],["Reset","a"]]},
"c":{"values":{"count":2},"next":[["Reset","a"]]}}})";
  }

  std::vector<std::string> failures(const std::string& bug) const {
    Counter counter(bug);
    testing::internal::CaptureStdout();
    std::vector<std::string> found = tla::test(counter, dir / "Counter.json");
    testing::internal::GetCapturedStdout();
    return found;
  }
};

using Failures = std::vector<std::string>;

TEST_F(GraphTest, AcceptsACorrectImplementation) { EXPECT_EQ(failures(""), Failures{}); }

TEST_F(GraphTest, FindsSeededBugs) {
  EXPECT_EQ(failures("adds two"), Failures{"Add\n  count: expected 1, actual 2"});
  EXPECT_EQ(failures("rejects"), Failures{"Add > Add\n  the implementation rejected this step: tired"});
  EXPECT_EQ(
      failures("accepts a disabled action"),
      Failures{
          "Add > Add > Add\n  the action is disabled in the spec, but was accepted\n  count: expected 2, actual 3"});
  EXPECT_EQ(failures("mutates on reject"), Failures{"Add > Add > Add\n  the step was rejected, but changed the "
                                          "state:\n  count: expected 2, actual 1"});
  EXPECT_EQ(failures("unknown variable"),
            Failures{"initial state 1\n  the driver failed: cnt: no such variable "
                     "(only `tla-conformance replay` evaluates state functions)"});
  EXPECT_EQ(failures("empty state"), Failures{"initial state 1\n  the driver failed: state() returned no variables"});
}

TEST_F(GraphTest, PrintsThePathWhenTheProcessTerminates) {
  EXPECT_EXIT(failures("aborts"), testing::KilledBySignal(SIGABRT), "the process terminated at Add > Add");
  EXPECT_DEATH(failures("recurses"), "the process terminated at Add > Add");
  EXPECT_EXIT(failures("exits"), testing::ExitedWithCode(1), "the process terminated at Add > Add");
}

TEST_F(GraphTest, FailsWhenTheSpecHasChanged) {
  std::ofstream(dir / "Counter.tla") << "a\r";
  EXPECT_EQ(failures(""), Failures{});
  std::ofstream(dir / "Counter.tla") << "b";
  ASSERT_EQ(failures("").size(), 1U);
  EXPECT_NE(failures("")[0].find("npx tla-conformance graph"), std::string::npos);
  fs::remove(dir / "Counter.tla");
  ASSERT_EQ(failures("").size(), 1U);
  EXPECT_NE(failures("")[0].find("Counter.tla is missing"), std::string::npos);
  fs::remove(dir / "Counter.cfg");
  EXPECT_EQ(failures(""), Failures{});
  fs::remove(dir / "Counter.json");
  EXPECT_EQ(failures("").size(), 1U);
}

/// Keeps the newest message and ignores older ones.
class Newest : public tla::Driver {
 public:
  explicit Newest(bool accepts_stale) : accepts_stale_(accepts_stale) {}
  void start(const Value&) override { seen_ = 0; }
  void perform(const tla::Step& step) override {
    const int message = step.args["m"].as<int>();
    if (message > seen_ || accepts_stale_) seen_ = message;
  }
  Value state() override { return {{"seen", seen_}}; }

 private:
  bool accepts_stale_;
  int seen_ = 0;
};

TEST_F(GraphTest, OldMessagesMayBeIgnored) {
  std::ofstream(dir / "Newest.json") << R"({"format":"tla-graph","version":1,"name":"Newest","command":"","sources":[],"initial":["s0"],"steps":{},
"chosen":{"R1":{"action":"Receive","args":{"m":1}},"R2":{"action":"Receive","args":{"m":2}}},
"states":{"s0":{"values":{"seen":0},"next":[["R1","s1"],["R2","s2"]]},
"s1":{"values":{"seen":1},"next":[["R2","s2"]],"forbidden":["R1"]},
"s2":{"values":{"seen":2},"next":[],"forbidden":["R1"]}}})";
  Newest newest(false);
  EXPECT_EQ(tla::test(newest, dir / "Newest.json"), Failures{});
  Newest any(true);
  testing::internal::CaptureStdout();
  const Failures found = tla::test(any, dir / "Newest.json");
  testing::internal::GetCapturedStdout();
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].find("Receive(m = 2) > Receive(m = 1)"), 0U) << found[0];
}

}  // namespace
