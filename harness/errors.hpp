// The exit codes, the two exceptions that end a run, and assertions. An exception never describes
// what the tested system did: that is data, such as an Outcome, a NodeStatus or a FaultRecord.
#pragma once

#include <stdexcept>
#include <string>
#include <vector>

namespace faultrig {

enum class ExitCode : int {
  valid = 0,
  anomaly = 1,           // takes precedence over all others
  unknown = 2,           // the budget ran out, or nothing was tested
  environment = 3,       // see EnvironmentError
  nothing_selected = 4,  // no file, run or plan matched
  interrupted = 130,     // by a signal; the faults were healed first
  usage = 254,
  internal = 255,  // a bug in faultrig
};

// The user's input is invalid, or asks for something impossible. Leads to exit code 254.
// what() is "plan.toml:7:3: unknown key `durration_ms`; did you mean `duration_ms`?"
struct UsageError : std::runtime_error {
  UsageError(std::string what_text, std::string hint_text = "", std::string file_name = "",
             int line_number = 0, int column_number = 0);
  std::string message;  // without the location and the hint
  std::string hint;     // what to do; may be empty
  std::string file;     // empty when it came from the command line
  int line;             // counts from 1; 0 if unknown
  int column;
};

// The host, or something else that the test depends on, has failed. Leads to exit code 3.
// what() is "cannot open /dev/net/tun for node n1: Permission denied; <hint>"
struct EnvironmentError : std::runtime_error {
  EnvironmentError(std::string action_text, std::string object_name, int error_number,
                   std::string hint_text = "");
  std::string action;  // "cannot open"
  std::string object;  // "/dev/net/tun for node n1"
  int error;           // errno; 0 when none applies
  std::string hint;    // what to do; may be empty
};

// Asserts an invariant of faultrig itself, in every build. It throws std::logic_error rather than
// aborting, so that faults can still be healed; faultrig then exits with 255.
inline void assert_that(bool holds, const char* invariant) {
  if (!holds) throw std::logic_error(std::string("assertion failed: ") + invariant);
}

// Counts the letters that are added, left out or replaced, and the neighbors that are swapped
// (optimal string alignment, Damerau 1964).
std::size_t edit_distance(const std::string& a, const std::string& b);
// Returns the entry of `known` that is closest to `word` by edit distance, or "" if none is close.
std::string nearest_word(const std::string& word, const std::vector<std::string>& known);
// Returns a hint for an unknown name: "did you mean `x`?" if one is close, else `otherwise`, or a
// list of the known names if that is empty.
std::string did_you_mean(const std::string& word, const std::vector<std::string>& known,
                         const std::string& otherwise = "");

}  // namespace faultrig
