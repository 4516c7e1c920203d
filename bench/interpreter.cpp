// How many operations a second the interpreter schedules against an in-memory client that answers
// at once, with the generators of a run: the load of workload `register` on the clients, and
// partitions by the nemesis beside it. The floor is 50,000 operations/s.
#include <benchmark/benchmark.h>

#include <deque>
#include <memory>

#include "harness/generators/combinators.hpp"
#include "harness/run/interpreter.hpp"
#include "nemesis/schedule.hpp"
#include "workloads/register.hpp"

namespace {

using namespace faultrig;

GeneratorPtr partitions() {
  FaultStreamOptions options;
  options.family = "partition";
  options.choices = {{"", "partition-one", {}, {}, {}, {}}};
  return random_schedule({options}, Random(7));
}

// Every worker is busy most of the time: a completion makes room for the next invocation.
void register_workload(benchmark::State& state) {
  const int workers = static_cast<int>(state.range(0));
  std::int64_t operations = 0;
  std::int64_t events = 0;
  for (auto _ : state) {
    Interpreter interpreter(
        clients_and_nemesis(register_load({}, std::make_shared<UsedKeys>()), partitions()),
        {workers, {"n1", "n2", "n3", "n4", "n5"}, true}, Random(7),
        [&events](const Event&) { ++events; });
    std::deque<WorkerId> in_flight;
    Time now{};
    for (int i = 0; i < 20'000;) {
      const Command command = interpreter.next(now);
      if (const auto* invoke = std::get_if<InvokeCommand>(&command)) {
        in_flight.push_back(invoke->invocation.worker);
        ++i;
        continue;
      }
      interpreter.complete(in_flight.front(), {Outcome::ok, Value(3), std::nullopt}, now);
      in_flight.pop_front();
      now += std::chrono::microseconds(1);
    }
    operations += 20'000;
  }
  benchmark::DoNotOptimize(events);
  state.counters["operations/s"] =
      benchmark::Counter(static_cast<double>(operations), benchmark::Counter::kIsRate);
}
BENCHMARK(register_workload)->Arg(10)->Arg(100)->Unit(benchmark::kMillisecond);

}  // namespace

BENCHMARK_MAIN();
