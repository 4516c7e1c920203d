// How many inputs a second a node takes that is a program, with the register of each kit: reads
// that it answers from memory; then writes to its disk, each followed by the news that it is done.
// By the clock, and by the processor time of both sides, which other work on the machine disturbs
// less. The start of the program is left out.
//   bench_stepped INPUTS COMMAND...      bench_stepped 100000 python3 kits/python/register.py
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/resource.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "live/stepped/process_tree.hpp"
#include "live/stepped/stepped_node.hpp"

namespace {

using namespace faultrig;
using Clock = std::chrono::steady_clock;

struct ProcessorTime {
  double harness = 0, node = 0;  // seconds, the kernel's part included
  double all() const { return harness + node; }
};

double seconds(const timeval& time) {
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
}

// `program` still runs: what ends with its PID namespace is not counted by anybody.
ProcessorTime processor_time(pid_t program) {
  rusage own{};
  getrusage(RUSAGE_SELF, &own);
  ProcessorTime time{seconds(own.ru_utime) + seconds(own.ru_stime), 0};
  for (const auto& [process, line] : live::process_tree_of({program})) {
    time.node += static_cast<double>(line.ticks) / static_cast<double>(sysconf(_SC_CLK_TCK));
  }
  return time;
}

std::optional<PersistId> write_in(const Effects& effects) {
  for (const Effect& effect : effects.all()) {
    if (const auto* write = std::get_if<DiskWrite>(&effect)) return write->id;
  }
  return std::nullopt;
}

struct Cost {
  double elapsed = 0;  // seconds, without the start
  ProcessorTime used;
};

Cost cost_of(std::int64_t inputs, const live::ProgramCommand& command, const Value::Map& request) {
  live::ProgramPool pool;
  live::SteppedNode node(pool, command, {{"local-reads"}, {}, "register"});
  const std::string name = node.describe();  // "process 123"
  const pid_t program = std::atoi(name.substr(name.find(' ') + 1).c_str());
  Effects effects;
  // Not the first of the nodes, which is run twice.
  node.step(Clocks(NodeTime(0)), Start{"n2", {"n1", "n2"}, {}, Random(1)}, effects);
  const ProcessorTime before = processor_time(program);
  const auto start = Clock::now();
  for (std::int64_t i = 1; i <= inputs; ++i) {
    const Clocks clocks(std::chrono::milliseconds{i});
    const std::optional<PersistId> written = write_in(effects);
    effects.clear();
    if (written) {
      node.step(clocks, Persisted{*written}, effects);
      continue;
    }
    Value::Map body = request;
    body.emplace_back("msg_id", i);
    node.step(clocks, MessageReceived{{"c1", "n2", Value(std::move(body))}}, effects);
  }
  const std::chrono::duration<double> elapsed = Clock::now() - start;
  const ProcessorTime after = processor_time(program);
  return {elapsed.count(), {after.harness - before.harness, after.node - before.node}};
}

void measure(const char* what, std::int64_t inputs, const live::ProgramCommand& command,
             const Value::Map& request) {
  const Cost cost = cost_of(inputs, command, request);
  const auto count = static_cast<double>(inputs);
  fmt::print(
      "{:<6} {:>7.0f} inputs/s, {:>7.0f} a second of processor time: harness {:.1f} µs, node "
      "{:.1f} µs each\n",
      what, count / cost.elapsed, count / cost.used.all(), cost.used.harness / count * 1e6,
      cost.used.node / count * 1e6);
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 3) {
    fmt::print(stderr, "bench_stepped INPUTS COMMAND...\n");
    return 2;
  }
  std::signal(SIGPIPE, SIG_IGN);
  const std::int64_t inputs = std::strtoll(argv[1], nullptr, 10);
  const live::ProgramCommand command(argv + 2, argv + argc);
  fmt::print("{}\n", fmt::join(command, " "));
  measure("read", inputs, command, {{"type", "read"}, {"key", 1}});
  measure("write", inputs, command, {{"type", "prepare"}, {"key", 1}, {"ballot", "1"}});
}
