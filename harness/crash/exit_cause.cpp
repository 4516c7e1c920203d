#include "harness/crash/exit_cause.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <csignal>
#include <system_error>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "harness/cut_line.hpp"

namespace faultrig {
namespace {

// A report that is older than this did not cause the exit.
constexpr Duration report_window = std::chrono::seconds(5);
// Between a failed assertion and its abort, a program may dump its state or test its memory.
constexpr Duration abort_window = std::chrono::seconds(60);
// An error that another one has caused follows it at once.
constexpr Duration consequence_window = std::chrono::milliseconds(500);
constexpr std::size_t max_open_reports = 16;
constexpr std::size_t max_recent_lines = 200;
constexpr std::size_t context_lines = 3;
constexpr std::ptrdiff_t error_window = 20;  // lines
constexpr std::size_t max_message_length = 400;
constexpr std::size_t max_frame_length = 240;
constexpr int signal_base = 128, first_real_time_signal = 32, max_signal = 64;

// The standard signals that end a process, except SIGKILL. One without a meaning is no crash: it
// comes from an operator, an init system or a resource limit of the host.
struct EndingSignal {
  int number;
  std::string_view name, meaning;
};
constexpr EndingSignal ending_signals[] = {{SIGABRT, "SIGABRT", "abort"},
                                           {SIGSEGV, "SIGSEGV", "segmentation fault"},
                                           {SIGBUS, "SIGBUS", "bus error"},
                                           {SIGILL, "SIGILL", "illegal instruction"},
                                           {SIGFPE, "SIGFPE", "arithmetic error"},
                                           {SIGTRAP, "SIGTRAP", "trap"},
                                           {SIGSYS, "SIGSYS", "bad system call"},
                                           {SIGPIPE, "SIGPIPE", "broken pipe"},
                                           {SIGQUIT, "SIGQUIT", "quit"},
                                           {SIGSTKFLT, "SIGSTKFLT", "stack fault"},
                                           {SIGALRM, "SIGALRM", "unhandled signal"},
                                           {SIGVTALRM, "SIGVTALRM", "unhandled signal"},
                                           {SIGPROF, "SIGPROF", "unhandled signal"},
                                           {SIGIO, "SIGIO", "unhandled signal"},
                                           {SIGUSR1, "SIGUSR1", "unhandled signal"},
                                           {SIGUSR2, "SIGUSR2", "unhandled signal"},
                                           {SIGTERM, "SIGTERM", ""},
                                           {SIGINT, "SIGINT", ""},
                                           {SIGHUP, "SIGHUP", ""},
                                           {SIGPWR, "SIGPWR", ""},
                                           {SIGXCPU, "SIGXCPU", ""},
                                           {SIGXFSZ, "SIGXFSZ", ""}};

const EndingSignal* ending_signal(int number) {
  const auto* const found = std::ranges::find(ending_signals, number, &EndingSignal::number);
  return found == std::end(ending_signals) ? nullptr : found;
}

// Empty if dying of this signal is not a crash.
std::string_view crash_meaning(int signal) {
  if (signal >= first_real_time_signal) return "unhandled signal";
  const EndingSignal* const known = ending_signal(signal);
  return known == nullptr ? "" : known->meaning;
}

// The signals by which abort() and the traps of compilers end a process.
bool is_abort(int signal) { return signal == SIGABRT || signal == SIGTRAP || signal == SIGILL; }

// Correct servers log these whenever a client or a peer goes away.
bool is_network_error(const CrashReport& report) {
  return contains_any(report.message, {"roken pipe", "BrokenPipe", "onnection reset", "EPIPE",
                                       "ConnectionReset", "ECONNRESET"});
}

// No program does these on purpose, whatever has happened to its disk.
bool is_programming_error(const CrashReport& report) {
  using enum CrashReport::Runtime;
  // A native report without a message is only the stack of a signal, and Redis panics on purpose.
  if (report.runtime == native && !report.message.empty()) {
    return !report.message.starts_with("Guru Meditation");
  }
  // "DuplicateKeyError" and "HostNameError" are ordinary errors.
  const auto is_other_class = [](std::string_view text) {
    const std::string_view name = text.substr(0, text.find(':'));
    return std::ranges::any_of(
        std::initializer_list<std::string_view>{"KeyError", "IndexError", "TypeError", "NameError"},
        [&](std::string_view end) {
          return name.size() > end.size() && name.ends_with(end) &&
                 std::isalpha(static_cast<unsigned char>(name[name.size() - end.size() - 1])) != 0;
        });
  };
  if (is_failed_fetch(report.message) || is_other_class(report.message)) return false;
  const auto names_bug = [](std::string_view text) {
    return contains_any(
        text, {"ssertion",          "runtime error",     "concurrent map",   "out of bounds",
               "on a `None` value", "with overflow",     "overflowed its",   "KeyError",
               "IndexError",        "TypeError",         "AttributeError",   "NameError",
               "ReferenceError",    "UnboundLocalError", "NoMethodError",    "ZeroDivisionError",
               "RecursionError",    "NullPointer",       "OutOfBounds",      "ClassCast",
               "StackOverflow",     "std::out_of_range", "std::logic_error", "std::bad_optional"});
  };
  const bool misuses_runtime = contains_any(report.message, {"closed channel",
                                                             "nil channel",
                                                             "nil map",
                                                             "sync: unlock",
                                                             "sync: Unlock",
                                                             "sync: RUnlock",
                                                             "WaitGroup",
                                                             "goroutines are asleep",
                                                             "interface conversion",
                                                             "stack overflow",
                                                             "entered unreachable code",
                                                             "already borrowed",
                                                             "already mutably borrowed",
                                                             "divide by zero",
                                                             "ConcurrentModification",
                                                             "ArithmeticException",
                                                             "IllegalMonitorState",
                                                             "changed size during iteration",
                                                             "release unlocked lock",
                                                             "un-acquired lock",
                                                             "wrong number of arguments"});
  const bool is_dotnet_bug = report.runtime == dotnet && suggests_programming_error(report.message);
  return report.runtime == sanitizer || names_bug(report.message) || misuses_runtime ||
         is_dotnet_bug || is_perl_or_php_bug(report.message);
}

// Whether a process can print this report and carry on. Python and Ruby print a caught exception
// just like an uncaught one, and the JVM outlives its main thread.
bool may_be_survived(const CrashReport& report) {
  using enum CrashReport::Runtime;
  if (report.runtime == sanitizer) return false;  // it decides the exit status
  return report.severity != CrashReport::Severity::fatal || report.runtime == python ||
         report.runtime == jvm_or_node || contains_any(report.message, {":in `", ":in '"});
}

// Whether `earlier` is what ended the process, although `later` was printed after it.
bool is_underlying_cause(const CrashReport& earlier, const CrashReport& later) {
  if (!may_be_survived(earlier)) return true;
  // A main thread ends only once, so it had caught the first of two exceptions.
  const bool are_both_fatal = earlier.severity == CrashReport::Severity::fatal &&
                              later.severity == CrashReport::Severity::fatal;
  if (are_both_fatal && earlier.runtime == later.runtime) return false;
  return later.first_seen <= earlier.last_seen + consequence_window;
}

// The words of the message and its root cause. Python and Ruby also chain a mistake in an error
// handler to the error that it was handling, which then explains nothing.
std::string message_with_cause(const CrashReport& report) {
  const bool is_accident =
      contains_any(report.message, {"ValueError", "ArgumentError", "OverflowError", "RangeError",
                                    "FrozenError", "StopIteration", "UnicodeDecodeError"});
  return without_identifiers(is_accident ? report.message
                                         : report.message + " " + report.root_cause);
}

bool is_lost_connection(const CrashReport& report) {
  return names_lost_connection(message_with_cause(report)) || is_network_error(report);
}

// A worker that may no longer be the only one has to stop, and often does so with an exception.
bool is_lost_lease(const CrashReport& report) {
  const std::string text = strings::lower_case(message_with_cause(report));
  return contains_any(text, {"lease", "leader", " lock", ".lock", "locklost", "heartbeat"}) &&
         contains_any(text, {"lost", "expired", "no longer"});
}

// What keeps a correct service from starting although its dependencies are healthy, such as a lock
// or a connection that its previous process still holds.
bool is_waiting_error(const CrashReport& report) {
  const std::string text = strings::replace_all(message_with_cause(report), "elease", "");
  const bool names_predecessor = strings::contains(text, "already") &&
                                 contains_any(text, {"running", "exist", "registered", "active",
                                                     "taken", "held", "started", "bound"});
  return is_lost_connection(report) || names_predecessor ||
         contains_any(text, {" lock", "Lock", "LOCK", "lease", "Lease", "in use"});
}

// "FileLockException: PID 7" gives " file lock exception pid ".
std::string spaced_words(std::string_view text) {
  std::string words = " ";
  bool follows_lower_case = false;
  for (const unsigned char letter : text) {
    const bool is_letter = std::isalpha(letter) != 0;
    const bool ends_word = !is_letter || (follows_lower_case && std::isupper(letter) != 0);
    if (ends_word && words.back() != ' ') words += ' ';
    if (is_letter) words += static_cast<char>(std::tolower(letter));
    follows_lower_case = std::islower(letter) != 0;
  }
  return words.back() == ' ' ? words : words + ' ';
}

// A lock, a lease or a PID file that a killed predecessor has left behind, and that may yet expire.
// The words may be generous, because a node that never starts again fails the check of recovery.
bool is_lock_error(const CrashReport& report) {
  const std::string text = spaced_words(message_with_cause(report));
  const auto has_pair = [&text](std::initializer_list<std::string_view> first_words,
                                std::initializer_list<std::string_view> second_words) {
    return std::ranges::any_of(first_words, [&](std::string_view first) {
      return std::ranges::any_of(second_words, [&](std::string_view second) {
        return strings::contains(text, fmt::format(" {} {} ", first, second));
      });
    });
  };
  if (strings::contains(text, " poison")) return false;  // a mutex whose holder has panicked
  return contains_any(text, {" lock ", " locked ", " lockfile ", " elocked ", " flock ", " lease ",
                             " pid ", " pidfile ", " single instance ", " one instance "}) ||
         has_pair({"another", "other", "second", "previous", "old", "existing", "duplicate"},
                  {"instance", "process", "copy", "daemon", "server", "worker", "owner"}) ||
         has_pair({"already", "still"}, {"running", "alive", "active", "held", "owned", "in use"});
}

// A frame of a stack that a program or its runtime prints before it aborts, or a heading of one.
bool is_part_of_stack(std::string_view line) {
  const auto is_digit = [](unsigned char c) { return std::isdigit(c) != 0; };
  const std::size_t end = line.find_last_not_of(") \t\r");
  if (end == line.npos) return true;
  const bool has_location =
      is_digit(line[end]) &&
      contains_any(
          line, {".js:", "node:", ".c:", ".cc:", ".cpp:", ".h:", ".rs:", ".go:", ".py:", ".rb:"});
  return has_location || line.starts_with(' ') || line.starts_with('\t') || line == "FROM" ||
         contains_any(line, {"0x", "tack trace", "acktrace", "faultrig: fatal signal"});
}

bool mentions_port_in_use(std::string_view line) {
  return contains_any(line, {"ddress already in use", "EADDRINUSE", "eaddrinuse"});
}

std::string root_cause_line(const CrashReport& report) {
  return "Caused by: " + shown(report.root_cause, max_frame_length);
}

// The innermost frame. "apply+0x1c (kv)" gives "apply", and a frame without a symbol stays as it
// is: "libraft.so.2+0x1a2b3".
std::string crash_site(const std::vector<std::string>& stack) {
  if (stack.empty()) return "";
  const std::string& frame = stack.front();
  return frame.ends_with(')') ? frame.substr(0, frame.rfind("+0x")) : frame;
}

}  // namespace

std::string ExitStatus::text() const {
  if (const EndingSignal* known = ending_signal(signal)) return std::string(known->name);
  if (signal == SIGKILL) return "SIGKILL";
  return signal != 0 ? fmt::format("signal {}", signal) : fmt::format("exit status {}", code);
}

std::optional<ExitStatus> parse_exit_status(std::string_view text) {
  text = text.substr(0, text.find("; its last words"));  // which are the program's own
  for (const std::string_view prefix : {"signal ", "exit code ", "exit "}) {
    const std::size_t at = text.rfind(prefix);
    if (at == std::string_view::npos) continue;
    const std::string_view digits = text.substr(at + prefix.size());
    int number = 0;
    if (std::from_chars(digits.data(), digits.data() + digits.size(), number).ec != std::errc()) {
      continue;
    }
    const bool is_named = prefix == "signal " && number > 0 && number <= max_signal;
    if (is_named) number += signal_base;
    const int signal = number > signal_base ? number - signal_base : 0;
    const bool is_signal = signal == SIGKILL || ending_signal(signal) != nullptr ||
                           (is_named && signal >= first_real_time_signal);
    return ExitStatus{is_signal ? signal : 0, number};
  }
  return std::nullopt;
}

void ProcessLog::add_line(std::string_view line, Time now) {
  if (line.ends_with(cut_line_mark)) return;
  line = line.substr(0, CrashScanner::max_line_length);
  const bool is_from_wrapper =
      (line.starts_with("faultrig: ") && line.find(" ended (") != std::string_view::npos) ||
      contains_any(line, {"it was ended by signal ", "it ended with exit code "});
  if (is_from_wrapper) {
    wrapped_status_ = parse_exit_status(line);
    return;
  }
  scanner_.scan_line(line, now);
  if (!line.empty() && !line.starts_with("faultrig: ")) recent_.push_back({now, std::string(line)});
  if (recent_.size() > max_recent_lines) recent_.pop_front();
  if (scanner_.reports().size() <= max_open_reports) return;
  // The cause of a crash must outlast the errors that follow from it.
  const CrashReport& oldest = scanner_.reports().front();
  const bool may_be_cause =
      oldest.severity != CrashReport::Severity::logged && oldest.last_seen + report_window >= now;
  record_as_traceback(may_be_cause ? 1 : 0);
}

Crash ProcessLog::crash_of(const CrashReport& report) const {
  Crash crash;
  crash.message = shown(report.message, max_message_length);
  // Numbers go first: shortening a message adds a number that depends on their length.
  crash.identity = shown(crash_identity(report.message), max_message_length);
  for (const std::string& frame : report.stack) {
    crash.stack.push_back(shown(frame, max_frame_length));
  }
  if (!report.root_cause.empty()) crash.log = {root_cause_line(report)};
  crash.node = node_;
  crash.at = report.first_seen;
  return crash;
}

void ProcessLog::record_as_traceback(std::size_t index, const std::string& exit) {
  const auto report = scanner_.reports().begin() + static_cast<std::ptrdiff_t>(index);
  if (report->message.empty()) report->message = "A fatal signal ended one of the node's processes";
  Crash traceback = crash_of(*report);
  traceback.exit = exit;
  tracebacks_->add(std::move(traceback));
  scanner_.reports().erase(report);
}

// A program that gives up logs the exception that made it, often between unrelated ones. That is
// usually the last one that wraps another, or else the last one.
std::vector<std::string> ProcessLog::find_exception(Time at) const {
  const CrashReport* best = nullptr;
  for (const CrashReport& report : scanner_.reports()) {
    if (report.message.empty() || is_network_error(report) ||
        report.last_seen + report_window < at) {
      continue;
    }
    if (best == nullptr || best->root_cause.empty() || !report.root_cause.empty()) best = &report;
  }
  if (best == nullptr) return {};
  std::vector<std::string> lines = {shown(best->message, max_frame_length)};
  if (!best->root_cause.empty()) lines.push_back(root_cause_line(*best));
  return lines;
}

void ProcessLog::flush() {
  while (!scanner_.reports().empty()) record_as_traceback(0);
}

std::vector<std::string> ProcessLog::last_lines(std::size_t count) const {
  std::vector<std::string> lines;
  for (auto line = recent_.rbegin(); line != recent_.rend() && lines.size() < count; ++line) {
    const auto is_word = [](unsigned char c) { return std::isalnum(c) != 0; };
    if (std::ranges::none_of(line->text, is_word)) continue;  // a ruler or a frame
    lines.insert(lines.begin(), shown(line->text, max_frame_length));
  }
  if (!exception_.empty()) {
    std::erase_if(lines, [&](const std::string& line) {
      return line.starts_with(' ') || line.starts_with("\\t") ||
             std::ranges::count(exception_, line) > 0;
    });
    lines.insert(lines.begin(), exception_.begin(), exception_.end());
    return lines;
  }
  // The reason for an exit often comes before a summary or a farewell.
  const auto window = recent_.end() - std::min<std::ptrdiff_t>(error_window, std::ssize(recent_));
  const auto error = std::find_if(window, recent_.end(), [](const Line& line) {
    return contains_any(line.text, {"rror", "ERROR", "atal", "FATAL", "PANIC", "annot", "ailed"}) &&
           !contains_any(line.text, {"WARN", "Warning"});
  });
  if (error != recent_.end() &&
      std::ranges::count(lines, shown(error->text, max_frame_length)) == 0) {
    lines.insert(lines.begin(), shown(error->text, max_frame_length));
  }
  return lines;
}

// Removes the report that explains the exit, and the later ones, which are its consequences.
std::optional<CrashReport> ProcessLog::take_cause(const ExitStatus& status, Time at) {
  using enum CrashReport::Severity;
  std::deque<CrashReport>& reports = scanner_.reports();
  const bool is_signal = !crash_meaning(status.signal).empty();
  // The main module may print an exception that it has caught, just as the interpreter would. More
  // lines follow then, and the program has survived the exception before or says that it stops.
  const auto was_caught_in_main = [&](const CrashReport& report) {
    if (report.runtime != CrashReport::Runtime::python || report.last_line == scanner_.lines() ||
        is_programming_error(report) || recent_.empty()) {
      return false;
    }
    return std::ranges::count(reports, report.message, &CrashReport::message) > 1 ||
           contains_any(recent_.back().text, {"hutting down", "xiting", "iving up", "topping"});
  };
  // Whether the log ends with other lines than those of a wrapper that reports the exit.
  const auto goes_on_after = [&](const CrashReport& report) {
    return report.last_line < scanner_.lines() && !recent_.empty() &&
           !contains_any(recent_.back().text,
                         {"xited", "xit code", "xit status", "rashed", "died"});
  };
  const auto is_cause = [&](const CrashReport& report) {
    // Had nothing caught an exception that follows a logger's message, the status would be 1.
    if (report.is_ignored || (report.follows_log_message && status.code == 0)) return false;
    const bool may_be_slow = is_signal && report.severity == fatal;
    // A program that dies of an exception exits, or aborts at once.
    if (may_be_slow && may_be_survived(report) && report.last_seen + 2 * consequence_window < at) {
      return false;
    }
    if (report.last_seen + (may_be_slow ? abort_window : report_window) < at) return false;
    // A logger has printed this exception, and the program went on to log more.
    const bool was_survived =
        std::ranges::count(reports, report.message, &CrashReport::message) > 1;
    if (report.follows_log_message && report.last_line < scanner_.lines() && !is_signal &&
        (was_survived || !is_programming_error(report))) {
      return false;
    }
    if (!is_signal && was_caught_in_main(report)) return false;
    // A program may log its own bug and then exit, and a pipe into `tee` hides any status.
    const bool is_just_before = report.last_seen + 2 * consequence_window >= at &&
                                report.last_line + context_lines >= scanner_.lines();
    const bool may_be_hidden = report.severity == fatal && !goes_on_after(report);
    if (is_just_before && status.signal == 0 &&
        ((report.severity == fatal && !may_be_survived(report)) ||
         (is_programming_error(report) && (status.code != 0 || may_be_hidden)))) {
      return true;
    }
    if (report.severity == fatal) return status.code != 0;
    if (is_network_error(report)) return false;
    // The JVM exits with 0 when its last thread dies of an exception.
    const bool is_last = report.last_line == scanner_.lines();
    if (report.severity == thread) return status.code != 0 || is_last;
    return status.code != 0 &&
           (is_last || (is_signal && report.runtime == CrashReport::Runtime::native));
  };
  auto cause = reports.end();
  bool follows_disk_error = false;
  for (auto earlier = reports.end(); earlier != reports.begin();) {
    if (!is_cause(*--earlier)) continue;
    follows_disk_error = follows_disk_error || earlier->mentions_disk_error;
    if (cause == reports.end() || is_underlying_cause(*earlier, *cause)) cause = earlier;
  }
  if (cause == reports.end()) return std::nullopt;
  CrashReport report = std::move(*cause);
  report.mentions_disk_error = follows_disk_error;
  if (report.stack.empty() && cause + 1 != reports.end()) report.stack = reports.back().stack;
  reports.erase(cause, reports.end());
  return report;
}

ProcessLog::Outcome ProcessLog::explain_exit(std::string_view how, Time at,
                                             const FaultExposure& faults,
                                             const FailurePolicy& policy,
                                             const std::vector<LogExpression>& allowed) {
  exception_ = find_exception(at);
  const std::optional<ExitStatus> known =
      wrapped_status_ ? wrapped_status_ : parse_exit_status(how);
  if (!known) {
    flush();
    return {ExitCause::unexplained, shown(how, max_message_length), std::nullopt};
  }
  const ExitStatus status = *known;
  const std::string_view meaning = crash_meaning(status.signal);
  std::optional<CrashReport> report;
  if (status.signal == 0 || !meaning.empty()) report = take_cause(status, at);
  while (!scanner_.reports().empty()) {
    const bool may_be_cause = !report && scanner_.reports().front().last_seen + report_window >= at;
    record_as_traceback(0, may_be_cause ? status.text() : "");
  }
  const auto outcome = [&](ExitCause cause) { return Outcome{cause, status.text(), std::nullopt}; };
  const auto was_logged = [&](const auto& matches) {
    return std::ranges::any_of(recent_, [&](const Line& line) {
      return line.at + report_window >= at && matches(line.text);
    });
  };
  const auto is_allowed = [&](const std::string& line) {
    return std::ranges::any_of(allowed,
                               [&](const LogExpression& one) { return one.matches_line(line); });
  };
  // Whatever a program does after a write has failed, it may be the host's fault.
  if (faults.is_host_disk_full || (faults.uses_host_disk && was_logged(mentions_full_disk))) {
    return outcome(ExitCause::host_disk_full);
  }
  if (std::ranges::count(policy.allowed_statuses, status.code) > 0 || was_logged(is_allowed) ||
      (report && is_allowed(report->message))) {
    return outcome(ExitCause::allowed);
  }
  if (status.signal == SIGKILL) return outcome(ExitCause::killed);
  // This is how a write to a lost connection ends a program in C or Perl.
  if (status.signal == SIGPIPE && faults.may_have_lost_dependency)
    return outcome(ExitCause::unexplained);
  if (status.signal == SIGBUS && faults.disk_failed) return outcome(ExitCause::disk_fault);
  // Many programs stop on purpose by panicking, or by letting an exception go uncaught. Some
  // runtimes then exit and others abort, so the report decides.
  const bool has_aborted = is_abort(status.signal);
  const bool may_be_deliberate =
      (meaning.empty() || has_aborted) && !(report && is_programming_error(*report));
  const bool is_bare_abort = has_aborted && (!report || report->message.empty());
  if (may_be_deliberate && !is_bare_abort) {
    if (faults.removed) return outcome(ExitCause::removed);
    if (faults.data_corrupted) return outcome(ExitCause::corruption);
    // While a server shuts down after a disk error, its other threads log errors of their own.
    const bool is_aftermath = report && report->severity == CrashReport::Severity::logged &&
                              !has_aborted && was_logged(mentions_disk_error);
    // Each storage library has its own words for a failed call; SQLite's is "malformed".
    const bool is_explained =
        !report || report->mentions_disk_error || is_aftermath || faults.is_disk_failing;
    if (faults.disk_failed && is_explained) {
      return outcome(ExitCause::disk_fault);
    }
    // An earlier message about a port, which the program survived, does not explain its report.
    const auto is_about_port = [&](const Line& line) {
      const Time since = report ? report->first_seen - consequence_window : at - report_window;
      return line.at >= since && mentions_port_in_use(line.text);
    };
    if (std::ranges::any_of(recent_, is_about_port)) return outcome(ExitCause::port_in_use);
    if (!report) return outcome(ExitCause::unexplained);
    const bool is_expected = (faults.is_starting && is_waiting_error(*report)) ||
                             (faults.is_restarting && is_lock_error(*report)) ||
                             (faults.may_have_lost_dependency &&
                              (is_lost_connection(*report) || is_lost_lease(*report)));
    const bool may_be_leftover =
        faults.is_starting && strings::contains(report->message, "already");
    // No list of words covers every way to report an outage, so the message never makes such an
    // exit a crash. That takes the control run of campaign/service_exits.hpp.
    const bool may_be_outage = faults.is_connecting || faults.may_have_lost_dependency;
    if (is_expected || may_be_outage || may_be_leftover) {
      Crash traceback = crash_of(*report);
      traceback.exit = status.text();
      tracebacks_->add(std::move(traceback));
      Outcome excused = outcome(ExitCause::unexplained);
      excused.may_be_bug =
          !is_expected && !(faults.is_connecting && suggests_outage(message_with_cause(*report)));
      return excused;
    }
  }
  if (is_bare_abort) {  // C has no exceptions: a program prints the error and aborts
    bool names_disk_error = false;
    std::size_t lines = 0;
    for (auto line = recent_.rbegin(); line != recent_.rend() && lines < context_lines; ++line) {
      names_disk_error =
          names_disk_error || (line->at + report_window >= at && mentions_disk_error(line->text));
      if (!is_part_of_stack(line->text)) ++lines;
    }
    if (faults.disk_failed && names_disk_error) return outcome(ExitCause::disk_fault);
  }
  Crash crash = crash_of(report.value_or(CrashReport()));
  if (crash.message.empty()) {
    // An offset within a library is the same in every run, so it stays in the identity.
    const std::string site = crash_site(crash.stack);
    crash.message = meaning.empty() ? "A fatal signal in one of its processes"
                                    : fmt::format("{} ({})", status.text(), meaning);
    if (!site.empty()) crash.message += " in " + site;
    if (is_allowed(crash.message)) return outcome(ExitCause::allowed);
    crash.identity = crash.message;
    crash.log = last_lines(context_lines);
  }
  if (!report) crash.at = at;
  crash.exit = status.text();
  return {ExitCause::crash, status.text(), std::move(crash)};
}

}  // namespace faultrig
