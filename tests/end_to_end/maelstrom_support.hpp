// Programs as authors of Maelstrom's challenges write them, run by `faultrig run PROGRAM`.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history/value.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {

using Words = std::vector<std::string>;

// The path of a solution of ours, beside this file.
std::string solution(const std::string& name);

// `faultrig run PROGRAM ...` in a folder of its own, so that several run side by side: they wait
// most of the time.
class ProgramRun {
 public:
  // `words` are the arguments after `run`. The defaults are seed 7, 3 s, and timeouts that suit a
  // busy host.
  explicit ProgramRun(const Words& words);
  ProgramRun(const std::string& name, Words arguments);
  // A shell script as the solution of `echo`.
  static std::unique_ptr<ProgramRun> of_script(const std::string& text, Words arguments);

  Result wait() { return running_->wait(); }
  // Interrupts the run once this text appears in the log of its only node.
  Result interrupt_once_said(const std::string& words);
  Value verdict() const;
  // A file of the run folder.
  std::string file(const std::string& name) const;
  std::vector<pid_t> processes() const { return processes_with(scratch_.path().string()); }

 private:
  ProgramRun() = default;
  void start(const Words& words);

  ScratchFolder scratch_;
  std::optional<Background> running_;
};

// A fixture that resolves `python3` once. A version manager's wrapper script takes ten times as
// long to start as the interpreter itself.
class Maelstrom : public testing::Test {
 protected:
  static void SetUpTestSuite();
};

// Expects the output to contain this text, regardless of where the report wraps its lines.
void expect_said(const Result& result, const std::string& words);

}  // namespace faultrig::end_to_end
