// Implements Stock.tla, with a lock unless LOCK=no. If RUNS is set, records that many runs of three threads. Otherwise
// acts as a driver.
#include <cstdlib>
#include <mutex>
#include <string>
#include <thread>
#include <vector>
#include "tla.hpp"

const bool is_locked = std::getenv("LOCK") == nullptr || std::string(std::getenv("LOCK")) != "no";

class Shelf : public tla::Driver {
 public:
  bool change(const std::string& action) {
    std::unique_lock<std::mutex> held(lock_, std::defer_lock);
    if (is_locked) held.lock();
    const bool brings = action == "Bring";
    const int parcels = parcels_;
    if (parcels == (brings ? 3 : 0)) return false;
    parcels_ = parcels + (brings ? 1 : -1);
    if (!brings) taken_ = taken_ + 1;
    return true;
  }

  void start(const tla::Value&) override { parcels_ = taken_ = 0; }
  void perform(const tla::Step& step) override {
    if (!change(step.action)) throw tla::Refused("full, or empty");
  }
  tla::Value state() override { return {{"parcels", parcels_}, {"taken", taken_}}; }

 private:
  std::mutex lock_;
  int parcels_ = 0;
  int taken_ = 0;
};

void record(int run) {
  tla::Trace trace("Stock", (std::to_string(run) + ".ndjson").c_str());
  Shelf shelf;
  std::vector<std::thread> threads;
  for (int thread = 0; thread < 3; ++thread)
    threads.emplace_back([&, thread] {
      for (int turn = 0; turn < 20; ++turn) {
        const char* action = (thread + turn / (1 + run % 4)) % 2 == 0 ? "Bring" : "Take";
        tla::Call call = trace.begin(action);
        const bool is_done = shelf.change(action);
        std::this_thread::yield();
        if (is_done) call.end();
        else call.had_no_effect();
      }
    });
  for (std::thread& thread : threads) thread.join();
}

int main() {
  const char* runs = std::getenv("RUNS");
  Shelf shelf;
  if (runs == nullptr) return tla::drive(shelf);
  for (int run = 0; run < std::atoi(runs); ++run) record(run);
}
