// Finds the reports that runtimes print when a program fails: failed assertions, panics, uncaught
// exceptions and sanitizer reports of C, C++, Go, Rust, Java, .NET, Python, Ruby, Node.js, Erlang
// and Elixir. In Perl and PHP, it finds only programming errors.
//
// The scanner only reads text. Whether a report was a crash depends on what happened to the process
// afterwards, which exit_cause.hpp decides.
//
// Cost: a fixed number of substring searches for each line, and bounded memory.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/event.hpp"

namespace faultrig {

// One error report in a log, such as a panic or an exception with its stack trace.
struct CrashReport {
  enum class Runtime : std::uint8_t {
    native,  // an assertion, a check of the C library or a signal
    sanitizer,
    cpp,  // an uncaught exception
    go,
    rust,
    jvm_or_node,
    dotnet,
    python,
    script
  };
  enum class Severity : std::uint8_t {
    logged,  // the program caught the error and printed it
    thread,  // nothing caught it, but the process can outlive it
    fatal,   // the runtime ends the process after printing this
  };

  Runtime runtime = Runtime::native;
  Severity severity = Severity::fatal;
  std::string message;               // empty for a stack that was printed without one
  std::string root_cause;            // the innermost exception, if this one wraps others
  std::vector<std::string> stack;    // innermost frame first
  bool mentions_disk_error = false;  // in the report or in the two lines before it
  bool follows_log_message = false;  // a Python traceback, as logging.exception prints it
  bool is_ignored = false;           // Python printed it for a finalizer, and carried on
  Time first_seen{}, last_seen{};
  std::uint64_t first_line = 0, last_line = 0;  // as CrashScanner::lines counts
};

class CrashScanner {
 public:
  static constexpr std::size_t max_frames = 8;
  static constexpr std::size_t max_line_length = 1'000;  // the rest of a line is ignored

  // Scans the next line of the log, given without its line break. `now` must never decrease.
  void scan_line(std::string_view line, Time now);
  // The reports so far, oldest first. The last one may still grow. The caller may remove any.
  std::deque<CrashReport>& reports() { return reports_; }
  const std::deque<CrashReport>& reports() const { return reports_; }
  // Returns the number of non-blank lines scanned so far.
  std::uint64_t lines() const { return lines_; }

 private:
  // What the next line is expected to add to the last report.
  enum class Expect : std::uint8_t {
    nothing,
    message,
    python_frames,
    python_member,
    go_frames,
    frames
  };

  // A line that may turn out to begin a report.
  struct Candidate {
    std::string text;
    std::uint64_t line = 0;  // 0: there is none
    Time at{};
  };

  // Whether the line with this number is among the last few. False for 0.
  bool is_near(std::uint64_t line) const;
  // Whether the candidate was printed only a few lines or a moment ago.
  bool is_in_burst(const Candidate& candidate) const;
  // Whether the last report is recent enough that more lines may belong to it.
  bool is_unfinished() const;
  // Strips the "| " margin of a Python exception group. Returns "" for its separators and for all
  // members but the first.
  std::string_view without_group_margin(std::string_view line);
  // Tries to add the line to the last crash report, and returns whether it belongs there.
  bool continue_report(std::string_view line);
  // Takes the line as the root cause of the last report if it names one, and returns whether it
  // did.
  bool take_root_cause(std::string_view line);
  // Adds a frame or the exception to the open Python traceback. Returns whether the line belongs to
  // it.
  bool continue_python(std::string_view line);
  // Adds a line to the stack of the open Go panic. If it is not part of a frame, ends the stack and
  // returns false.
  bool continue_go(std::string_view line);
  // Handles a stack frame or the heading of a backtrace, and returns whether the line belongs to a
  // report. A fatal signal's heading begins a report unless a recent fatal one explains it.
  bool take_frame(std::string_view line);
  // Opens a crash report if the line begins one in any known runtime. Returns whether the line
  // opened or updated a report.
  bool start_report(std::string_view line);
  // Remembers a Go panic line. When a "goroutine" line confirms it, opens a report and returns
  // true.
  bool start_go_panic(std::string_view line);
  // Opens a report for a JVM or Node.js exception, usually at its first stack frame. Returns
  // whether the line opened or completed a report.
  bool start_exception(std::string_view line);
  // Handles the version line that Node.js prints as it dies, by marking the exception before it as
  // fatal. Returns false if there is none.
  bool end_node_exception();
  // Begins a new report.
  void open(CrashReport::Runtime runtime, CrashReport::Severity severity, std::string_view message,
            Expect next);
  // Appends to the last report's stack, unless that is full or the frame is the runtime's own.
  void add_frame(std::string_view frame);

  std::deque<CrashReport> reports_;
  Expect expect_ = Expect::nothing;
  Time now_{};
  std::uint64_t lines_ = 0;
  std::uint64_t disk_error_line_ = 0;  // the last line that mentioned one; 0: none did
  std::uint64_t uncaught_line_ = 0;    // the last line that announced an uncaught exception
  std::uint64_t location_line_ = 0;    // the last line of the form "file:12"
  std::uint64_t caret_line_ = 0;       // the last line that pointed at a `throw` of Node.js
  std::string previous_;               // the last line
  Candidate error_;                    // the last line that began with the name of an exception
  Candidate thrown_;                   // the line after `caret_line_`
  Candidate go_panic_;                 // a panic line that no goroutine has confirmed yet
  std::string go_function_;            // a frame that waits for its file and line
  bool is_chained_ = false;            // Python's next traceback continues the last one
  // The progress through a Python exception group, of which only the first member is reported.
  enum class Group : std::uint8_t { none, first_member, other_members } group_ = Group::none;
};

// Whether the text names a full or failing disk, in the words of any of these runtimes.
bool mentions_disk_error(std::string_view text);
// Whether the text names a disk that has no space left, or an exhausted quota.
bool mentions_full_disk(std::string_view text);
// Whether an error's message looks like a bug rather than an ordinary failure. This only decides
// the order of lists, so it includes errors that are sometimes deliberate.
bool suggests_programming_error(std::string_view message);
// Whether the line is an error with which Perl or PHP reports a bug, such as a call on null.
bool is_perl_or_php_bug(std::string_view line);
// Removes the files and methods that Ruby and Rust name in a message, since "connection.rs" or
// "reconnect" says nothing about the error.
std::string without_locations(std::string_view message);
// Also removes the names of fields and columns, such as "connection_fee" or "leases.id".
std::string without_identifiers(std::string_view message);
// Whether an error's message says that a dependency is down, starting or cut off.
bool names_lost_connection(std::string_view message);
// Whether it could be about that. This matches many more words, and so also some other errors.
bool suggests_outage(std::string_view message);
// Whether the message is one of the TypeErrors with which JavaScript's fetch() reports a failed
// connection.
bool is_failed_fetch(std::string_view message);
// Returns the stack frame with its leading C++ symbol demangled.
std::string demangled(std::string_view frame);
// Whether a frame has the mangled name of a function in namespace std.
bool is_cpp_library_frame(std::string_view frame);
bool contains_any(std::string_view text, std::initializer_list<std::string_view> parts);

}  // namespace faultrig
