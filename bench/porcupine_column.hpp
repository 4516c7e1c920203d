// Runs Porcupine, with its published models, on a benchmark's histories. Porcupine is not bundled:
// the user supplies a checkout, and Go must be installed.
//
// It has models for a compare-and-set register and for one object of toy_objects.hpp: a key with
// get, put and append.
#pragma once

#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/history.hpp"
#include "checkers/history/json.hpp"

namespace faultrig {

class PorcupineColumn {
 public:
  // Builds Porcupine, unless `checkout` is empty. `beside` is the folder of this source file.
  PorcupineColumn(const std::string& checkout, const std::string& beside) {
    if (checkout.empty()) return;
    folder_ = std::filesystem::temp_directory_path() / fmt::format("porcupine-{}", ::getpid());
    std::filesystem::create_directory(folder_);
    for (const auto& entry : std::filesystem::directory_iterator(checkout)) {
      const auto ending = entry.path().extension();
      if (ending == ".go" || ending == ".mod") {
        std::filesystem::copy_file(entry.path(), folder_ / entry.path().filename());
      }
    }
    std::filesystem::copy(std::filesystem::path(checkout) / "visualization",
                          folder_ / "visualization", std::filesystem::copy_options::recursive);
    std::filesystem::copy_file(std::filesystem::path(beside) / "porcupine/histories_test.go",
                               folder_ / "faultrig_histories_test.go");
    is_there_ = run("go test -c -o judge . >build.log 2>&1") == 0;
    if (!is_there_)
      fmt::print(stderr, "Porcupine cannot be built: {}/build.log\n", folder_.string());
  }
  ~PorcupineColumn() {
    std::error_code ignored;
    if (is_there_) std::filesystem::remove_all(folder_, ignored);
  }
  PorcupineColumn(const PorcupineColumn&) = delete;
  PorcupineColumn& operator=(const PorcupineColumn&) = delete;

  bool is_there() const { return is_there_; }

  // Returns a table cell: the CPU time, or why there is none, such as exceeding `seconds`.
  // `is_right` is the expected verdict.
  std::string measured(std::string_view model, const History& history, bool is_right,
                       int seconds) const {
    if (model != "kv-map") return "no model";
    write(history);
    const double before = spent();
    const std::string limit = fmt::format("ulimit -t {}; ", seconds);
    const int code = run(limit +
                         "FAULTRIG_HISTORY=history GOMAXPROCS=1 ./judge "
                         "-test.run TestFaultrigHistory >answer 2>&1");
    const int status = WIFEXITED(code) ? WEXITSTATUS(code) : 0;
    if (status == 128 + SIGKILL || status == 128 + SIGXCPU || WIFSIGNALED(code)) return "undecided";
    if (code != 0) return "failed";
    std::ifstream answer(folder_ / "answer");
    std::string word, verdict;
    answer >> word >> verdict;
    if (verdict != (is_right ? "true" : "false")) return "a wrong verdict";
    return fmt::format("{:.2f} s", spent() - before);
  }

  // CPU seconds of the check alone, on one thread. Nothing if it exceeds `seconds` or 8 GB, or
  // gives the wrong verdict.
  std::optional<double> register_seconds(const History& history, bool is_right, int seconds) const {
    write_register(history);
    const int code = run(fmt::format(
        "ulimit -t {}; ulimit -d 8000000; FAULTRIG_HISTORY=history GOMAXPROCS=1 ./judge "
        "-test.run TestFaultrigRegister >answer 2>&1",
        seconds));
    std::string word, verdict;
    double spent = 0;
    std::ifstream(folder_ / "answer") >> word >> verdict >> spent;
    if (code != 0 || verdict != (is_right ? "true" : "false")) return std::nullopt;
    return spent;
  }

 private:
  void write_register(const History& history) const {
    std::ofstream file(folder_ / "history");
    const auto number = [](const Value& value) {
      return value.is_integer() ? value.as_integer() : 0;
    };
    for (const Operation& operation : history.operations()) {
      const int kind = operation.f == "read" ? 0 : operation.f == "write" ? 1 : 2;
      const bool is_unknown = operation.outcome == Outcome::info;
      if (operation.outcome == Outcome::fail || (is_unknown && kind == 0)) continue;
      const Value::List arguments =
          kind == 2 ? operation.input.as_list() : Value::List{operation.input, Value()};
      file << fmt::format(
          "{} {} {} {} {} {} {} {}\n", number(operation.key.value_or(Value())), kind,
          number(arguments[0]), number(arguments[1]), number(operation.output), is_unknown,
          operation.invoked_at,
          is_unknown ? std::numeric_limits<std::int64_t>::max() : operation.completed_at);
    }
  }
  int run(const std::string& command) const {
    return std::system(fmt::format("cd '{}' && {}", folder_.string(), command).c_str());
  }
  static double spent() {
    rusage usage{};
    getrusage(RUSAGE_CHILDREN, &usage);
    return static_cast<double>(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
           static_cast<double>(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
  }
  void write(const History& history) const {
    std::ofstream file(folder_ / "history");
    const auto text = [](const Value& value) {
      return to_json(value.is_nil() ? Value("") : value);
    };
    for (const Operation& operation : history.operations()) {
      const int kind = operation.f == "get" ? 0 : operation.f == "put" ? 1 : 2;
      const bool is_unknown = operation.outcome == Outcome::info;
      if (is_unknown && kind == 0) continue;
      const auto end =
          is_unknown ? std::numeric_limits<std::int64_t>::max() : operation.completed_at;
      file << fmt::format("{} {} {} {} {}\n", kind, text(operation.input), text(operation.output),
                          operation.invoked_at, end);
    }
  }

  std::filesystem::path folder_;
  bool is_there_ = false;
};

}  // namespace faultrig
