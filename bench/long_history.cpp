// Processor time and memory of `faultrig check` on a long file of JSON lines: ten clients that
// read, write and compare one register.
//
//   bench_long_history [OPERATIONS]         10,000,000 unless told; the file takes 170 bytes each
//   bench_long_history OPERATIONS VALUES    writes such a history to standard output; 0: distinct
#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>

#include "harness/random.hpp"

namespace faultrig {
namespace {

void write_history(std::FILE* file, std::uint64_t operations, std::uint64_t values) {
  struct Client {
    enum class Phase { idle, invoked, done } phase = Phase::idle;
    const char* f = "";
    const char* outcome = "";
    std::string value, expected, desired;
  };
  Random random(1);
  std::array<Client, 10> clients;
  std::string held = "null";
  std::uint64_t index = 0, begun = 0;
  while (index < 2 * operations) {
    const std::uint64_t process = random.below(clients.size());
    Client& client = clients[process];
    const auto tell = [&](const char* type) {
      fmt::print(file, R"({{"index":{},"time":{},"type":"{}","process":{},"f":"{}","value":{}}}{})",
                 index, index * 10, type, process, client.f, client.value, '\n');
      ++index;
    };
    if (client.phase == Client::Phase::idle && begun < operations) {
      const std::uint64_t kind = random.below(5);
      ++begun;
      client.f = kind < 2 ? "read" : kind < 4 ? "write" : "cas";
      client.expected = kind < 4 ? "" : held;
      client.desired = kind < 2 ? "" : std::to_string(values == 0 ? begun : random.below(values));
      client.value = kind < 2   ? "null"
                     : kind < 4 ? client.desired
                                : fmt::format("[{},{}]", held, client.desired);
      tell("invoke");
      client.phase = Client::Phase::invoked;
    } else if (client.phase == Client::Phase::invoked) {
      const bool fits = client.expected.empty() || client.expected == held;
      client.outcome = fits ? "ok" : "fail";
      if (client.desired.empty()) client.value = held;
      if (fits && !client.desired.empty()) held = client.desired;
      client.phase = Client::Phase::done;
    } else if (client.phase == Client::Phase::done) {
      tell(client.outcome);
      client.phase = Client::Phase::idle;
    }
  }
}

// False where the verdict is not `valid`.
bool measure(const std::filesystem::path& program, std::uint64_t operations, std::uint64_t values) {
  const auto path = std::filesystem::temp_directory_path() / fmt::format("long-{}", ::getpid());
  std::FILE* const file = std::fopen(path.c_str(), "w");
  if (file == nullptr) return false;
  write_history(file, operations, values);
  std::fclose(file);
  std::fflush(stdout);
  const pid_t child = ::fork();
  if (child == 0) {
    ::execl(program.c_str(), "faultrig", "check", "--threads", "1", path.c_str(), nullptr);
    std::_Exit(127);
  }
  int status = -1;
  rusage usage{};
  if (child > 0) ::wait4(child, &status, 0, &usage);
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  };
  fmt::print("{} values, {} MB of text: {:.1f} s, {:.2f} GB\n",
             values == 0 ? "distinct" : std::to_string(values),
             std::filesystem::file_size(path) / 1'000'000,
             seconds(usage.ru_utime) + seconds(usage.ru_stime),
             static_cast<double>(usage.ru_maxrss) * 1024 / 1e9);
  std::filesystem::remove(path);
  return status == 0;
}

}  // namespace
}  // namespace faultrig

int main(int count, char** arguments) {
  const std::uint64_t operations = count > 1 ? std::stoull(arguments[1]) : 10'000'000;
  if (count > 2) {
    faultrig::write_history(stdout, operations, std::stoull(arguments[2]));
    return 0;
  }
  const auto program = std::filesystem::canonical("/proc/self/exe").parent_path() / "faultrig";
  return faultrig::measure(program, operations, 0) && faultrig::measure(program, operations, 5) ? 0
                                                                                                : 1;
}
