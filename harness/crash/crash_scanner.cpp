#include "harness/crash/crash_scanner.hpp"

#include <cxxabi.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <memory>
#include <utility>

#include "checkers/strings.hpp"
#include "harness/plain_log_line.hpp"

namespace faultrig {
namespace {

using Runtime = CrashReport::Runtime;
using Severity = CrashReport::Severity;
constexpr std::size_t npos = std::string_view::npos;

// A stack may follow its message by this many lines: registers, allocator statistics and the like.
constexpr std::uint64_t max_gap = 30;
// The message of an uncaught exception can have any length, but it is printed all at once.
constexpr Duration max_burst = std::chrono::seconds(5);
// Ruby prints the causes of an exception together with it.
constexpr Duration max_cause_delay = std::chrono::milliseconds(500);

// A line that is a report by itself. The message is the whole line, or the line from the marker on.
struct Marker {
  std::string_view text;
  std::string_view also;  // must occur in the line too
  Runtime runtime;
  Severity severity;
  bool drops_prefix;
  bool message_follows = false;  // on the next line
};

constexpr Marker markers[] = {
    // assert() of glibc, musl and the BSDs; then Redis, InnoDB, glog and PostgreSQL.
    {"Assertion `", "failed", Runtime::native, Severity::fatal, false},
    {"Assertion '", "failed", Runtime::native, Severity::fatal, false},
    {"Assertion \"", "failed", Runtime::native, Severity::fatal, false},
    {"Assertion failed:", "", Runtime::native, Severity::fatal, false},
    {"ASSERTION FAILED", "", Runtime::native, Severity::fatal, true, true},
    {"Guru Meditation", "", Runtime::native, Severity::fatal, true},
    {"Assertion failure", "", Runtime::native, Severity::fatal, true},
    {"] Check failed: ", "", Runtime::native, Severity::fatal, false},
    {"TRAP: ", "File: ", Runtime::native, Severity::fatal, true},
    // libstdc++, libc++ and the checks of glibc.
    {"terminate called after throwing", "", Runtime::cpp, Severity::fatal, true},
    {"uncaught exception of type", "", Runtime::cpp, Severity::fatal, false},
    {"terminate called", "", Runtime::native, Severity::fatal, true},
    {"double free or corruption", "", Runtime::native, Severity::fatal, true},
    {"free(): ", "", Runtime::native, Severity::fatal, true},
    {"munmap_chunk(): ", "", Runtime::native, Severity::fatal, true},
    {"malloc(): ", "", Runtime::native, Severity::fatal, true},
    {" detected ***", "", Runtime::native, Severity::fatal, false},
    {"ERROR: AddressSanitizer", "", Runtime::sanitizer, Severity::fatal, true},
    {"ERROR: LeakSanitizer", "", Runtime::sanitizer, Severity::fatal, true},
    {"WARNING: MemorySanitizer", "", Runtime::sanitizer, Severity::fatal, true},
    {"WARNING: ThreadSanitizer", "", Runtime::sanitizer, Severity::thread, true},
    {"WARNING: DATA RACE", "", Runtime::sanitizer, Severity::thread, true},
    {"has overflowed its stack", "thread '", Runtime::rust, Severity::fatal, false},
    {"A fatal error has been detected by the Java", "", Runtime::native, Severity::fatal, true},
    {"Terminating due to java.lang.", "", Runtime::native, Severity::fatal, true},
    {"Aborting due to java.lang.", "", Runtime::native, Severity::fatal, true},
    {"java.lang.", "thrown from the UncaughtExceptionHandler", Runtime::jvm_or_node,
     Severity::thread, true},
    {"FATAL ERROR: ", "heap", Runtime::native, Severity::fatal, true},
    {"Fatal error in ", "# Fatal error in ", Runtime::native, Severity::fatal, true, true},
    {"Fatal process ", "# Fatal process ", Runtime::native, Severity::fatal, true},
    {"Fatal Python error: ", "", Runtime::native, Severity::fatal, true},
    {"Unhandled exception. ", "Exception", Runtime::dotnet, Severity::fatal, true},
    // Ruby, then Erlang and Elixir.
    {": [BUG] ", "", Runtime::native, Severity::fatal, false},
    {".rb:", "Error)", Runtime::script, Severity::logged, false},
    {"Kernel pid terminated", "", Runtime::script, Severity::fatal, true},
    {"terminating in do_boot", "", Runtime::script, Severity::fatal, false},
    {"Runtime terminating during boot", "", Runtime::script, Severity::fatal, true},
    {"escript: exception ", "", Runtime::script, Severity::fatal, true},
    {"Crash dump is being written", "", Runtime::script, Severity::fatal, true},
    {"  exception error: ", "", Runtime::script, Severity::logged, true},
    {"  exception exit: ", "", Runtime::script, Severity::logged, true},
    {"** (", "Error) ", Runtime::script, Severity::logged, true},
    {"** (exit) ", "", Runtime::script, Severity::logged, true},
    {"** (EXIT from ", "", Runtime::script, Severity::logged, true},
    {"** (throw) ", "", Runtime::script, Severity::logged, true},
    // Many programs have assertion macros of their own.
    {"Assertion failed", "", Runtime::native, Severity::logged, false},
    {"assertion failed", "", Runtime::native, Severity::logged, false},
};

std::string_view stripped(std::string_view text) { return strings::trim(text, " \t\r"); }

bool is_indented(std::string_view line) { return line.starts_with(' ') || line.starts_with('\t'); }

// "KeyError", "java.io.IOException", "store.Corrupt": the name that an exception's line opens with.
std::string_view exception_name(std::string_view line) {
  const auto is_part = [](unsigned char c) {
    return std::isalnum(c) != 0 || c >= 0x80 || c == '.' || c == '_' || c == '$' || c == '<' ||
           c == '>';
  };
  const auto length =
      static_cast<std::size_t>(std::ranges::find_if_not(line, is_part) - line.begin());
  const std::string_view rest = line.substr(length);
  const bool ends_well = rest.empty() || rest.starts_with(':') || rest.starts_with(" [");
  if (length == 0 || !ends_well || std::isdigit(static_cast<unsigned char>(line[0])) != 0)
    return {};
  return line.substr(0, length);
}

// "Errno::ENOENT" of Ruby, or "Store.Corrupt" of Elixir.
bool is_class_name(std::string_view name) {
  const auto is_part = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == ':' || c == '.';
  };
  return !name.empty() && std::isupper(static_cast<unsigned char>(name[0])) != 0 &&
         std::ranges::all_of(name, is_part);
}

// "bin/kv:4:in `append': gap in the log (Store::Corrupt)"
bool is_ruby_exception(std::string_view line) {
  const std::size_t in = std::min(line.find(":in `"), line.find(":in '"));
  if (in == npos || in == 0 || std::isdigit(static_cast<unsigned char>(line[in - 1])) == 0 ||
      is_indented(line)) {
    return false;
  }
  const std::size_t text = line.find("': ", in);
  if (text == npos) return false;
  if (line.size() == CrashScanner::max_line_length) return true;  // the class was cut off
  const std::string_view message = line.substr(text + 3);
  const std::size_t open = message.rfind(" (");
  return message == "unhandled exception" || is_class_name(message) ||
         (open != npos && message.ends_with(')') &&
          is_class_name(message.substr(open + 2, message.size() - open - 3)));
}

// Whether a logger has printed this Ruby exception. The interpreter's own line has no prefix.
bool has_ruby_log_prefix(std::string_view line) { return line.find(' ') < line.find(":in "); }

// "** (Store.Corrupt) gap in the log"
bool is_elixir_exception(std::string_view line) {
  return line.starts_with("** (") && is_class_name(line.substr(4, line.find(") ") - 4));
}

// "SIGTRAP: trace trap", with which Go reports a signal that it cannot turn into a panic.
bool is_go_signal(std::string_view line) {
  return line.starts_with("SIG") && line.size() > 3 &&
         line.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ") == line.find(": ") &&
         strings::contains(line, ": ");
}

// Rewrites "/bin/kv(apply+0x1c)" of backtrace_symbols(3) as "apply+0x1c (kv)", like our own frames.
std::string glibc_frame(std::string_view frame) {
  const std::size_t open = frame.rfind('(');
  std::string_view file = frame.substr(0, std::min(open, frame.find(' ')));
  file.remove_prefix(file.rfind('/') + 1);
  const std::string_view symbol = frame.substr(open + 1, frame.find(')', open) - open - 1);
  if (symbol.starts_with('+')) return std::string(file) + std::string(symbol);
  return std::string(symbol) + " (" + std::string(file) + ")";
}

// The frame in a line of a stack, without its number and address; empty for any other line.
std::string_view frame_in(std::string_view line) {
  const std::string_view text = stripped(line);
  const auto after = [&](std::string_view part) {
    return text.substr(text.find(part) + part.size());
  };
  if (text.starts_with("faultrig: at ")) return after("faultrig: at ");  // live/backtrace
  if (text.starts_with('#') && strings::contains(text, " in ") && strings::contains(text, " 0x"))
    return after(" in ");
  if (text.starts_with("# C  ") || text.starts_with("# V  ")) return text.substr(5);  // HotSpot
  if (text.starts_with('#') && contains_any(text, {"): ", "[internal function]: ", " {main}"}))
    return after(" ");  // PHP
  if (!is_indented(line)) return {};
  if (strings::contains(text, " called at ")) return text;  // Perl
  for (const std::string_view word : {"at ", "from ", "in function ", "in call from "}) {
    if (text.starts_with(word)) return stripped(text.substr(word.size()));
  }
  if (text.starts_with("File \"") || text.starts_with("@ ")) return text;
  if (contains_any(text, {".ex:", ".exs:", ".erl:"})) return text;  // Elixir
  // "#0 f file.c:3" of ThreadSanitizer and "3: f" of Rust.
  const std::size_t digits = text.starts_with('#') ? 1 : 0;
  const std::size_t end = text.find_first_not_of("0123456789", digits);
  if (end == npos || end == digits || text[end] != (digits == 1 ? ' ' : ':')) return {};
  return stripped(text.substr(end + 1));
}

// Frames of the machinery that reports a failure, which would push its cause off the screen.
bool is_runtime_frame(std::string_view frame) {
  constexpr std::string_view prefixes[] = {
      "runtime.",          "panic(",         "std::panicking", "core::panicking",
      "rust_begin_unwind", "__rustc::",      "/rustc/",        "core::option::",
      "core::result::",    "__interceptor_", "__asan",         "__sanitizer",
      "__gnu_cxx::__verb", "std::terminate", "__cxa_",         "net/http.(*conn).serve.func"};
  return std::ranges::any_of(prefixes, [&](auto prefix) { return frame.starts_with(prefix); });
}

// Whether these innermost frames are those of a program's own handler for fatal signals.
bool is_signal_handler(const std::vector<std::string>& frames) {
  const auto handles = [](const std::string& frame) {
    return contains_any(strings::replace_all(strings::lower_case(frame), "_", ""),
                        {"stacktrace", "backtrace", "sigsegv", "signalhandler", "sighandler",
                         "fatalsignal", "crashhandler"});
  };
  return std::ranges::any_of(frames, handles) && !frames.back().starts_with("main+");
}

}  // namespace

std::string demangled(std::string_view frame) {
  if (!frame.starts_with("_Z")) return std::string(frame);
  const std::string name(frame.substr(0, frame.find_first_of(" +")));
  int status = 0;
  const std::unique_ptr<char, void (*)(void*)> plain(
      abi::__cxa_demangle(name.c_str(), nullptr, nullptr, &status), std::free);
  return plain ? plain.get() + std::string(frame.substr(name.size())) : std::string(frame);
}

bool is_cpp_library_frame(std::string_view frame) {
  if (strings::contains(frame, "Ul"))
    return false;  // one of the program's lambdas may be inlined into it
  return frame.starts_with("_ZSt") || frame.starts_with("_ZNSt") || frame.starts_with("_ZNKSt");
}

bool contains_any(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts,
                             [&](std::string_view part) { return strings::contains(text, part); });
}

// The kernel reports a failed read of a mapped file as SIGBUS, and Java as an unsafe memory access.
// Java's FileDescriptor.sync and the streams of C++ do not say why they failed.
bool mentions_disk_error(std::string_view text) {
  return contains_any(
      text, {"o space left", "nput/output error", "ENOSPC", "EIO", "enospc", ",eio", ", eio",
             ":eio", "I/O error", "i/o error", "disk is full", "signal SIGBUS",
             "unsafe memory access", "SyncFailedException", "iostream error",
             // Storage libraries have their own words for it.
             "unable to open database file", "SQLITE_CANTOPEN", "SQLITE_FULL", "SQLITE_IOERR",
             "IO error", "IOError", "StorageFull", "DiskFull", "isk full", "Writing to file"});
}

bool mentions_full_disk(std::string_view text) {
  // Linux reports its limit on inotify watches as ENOSPC too.
  return contains_any(text, {"o space left on device", "ENOSPC", "enospc", "disk is full",
                             "isk quota exceeded", "EDQUOT"}) &&
         !contains_any(text, {"inotify", "file watchers"});
}

bool is_failed_fetch(std::string_view message) {
  return contains_any(message, {"TypeError: fetch failed", "TypeError: terminated",
                                "TypeError: Failed to fetch", "TypeError: error sending request"});
}

// A missing module or extension is left out, since it is a mistake in the setup.
bool is_perl_or_php_bug(std::string_view line) {
  if (strings::contains(line, "Uncaught ")) {
    return strings::contains(line, "Fatal error: ") &&
           contains_any(line, {"Call to a member function", "Call to undefined method",
                               "Uncaught TypeError", "Uncaught ArgumentCountError",
                               "Uncaught DivisionByZeroError", "Uncaught AssertionError"});
  }
  return strings::contains(line, " line ") && !strings::contains(line, "forgot to load") &&
         contains_any(line, {"Can't call method \"", "Can't locate object method \"",
                             "Can't use an undefined value as", "while \"strict refs\" in use",
                             "Not a HASH reference", "Not an ARRAY reference",
                             "Not a CODE reference", "Illegal division by zero at"});
}

std::string without_locations(std::string_view message) {
  std::string text;
  bool is_in_method = false;  // "w.rb:5:in `rescue in poll': "
  for (const std::string_view word : strings::split(message, ' ')) {
    is_in_method = is_in_method || word.ends_with(":in");
    if (!is_in_method && !strings::contains(word, ".rs:")) text.append(word).push_back(' ');
    if (word.ends_with("':")) is_in_method = false;
  }
  return text;
}

std::string without_identifiers(std::string_view message) {
  const auto is_upper = [](unsigned char c) { return std::isupper(c) != 0; };
  const std::string words = without_locations(message);
  std::string text;
  for (const std::string_view word : strings::split(words, ' ')) {
    const bool is_compound = strings::trim(word, ".").find_first_of("._") != npos;
    const bool may_be_class = word.ends_with(':') || std::ranges::any_of(word, is_upper);
    if (!is_compound || may_be_class) text.append(word).push_back(' ');
  }
  return text;
}

bool names_lost_connection(std::string_view message) {
  constexpr std::string_view signs[] = {
      // No connection
      "onnect", "ECONN", "CONNECT_TIMEOUT", "CONNECTION_CLOSED", "CONNECTION_ENDED",
      "CONNECTION_DESTROYED", "CONNECTION_LOST", "CONNECTION_RESET", "CONNECTION_REFUSED",
      "SocketException", "o route to host", "is unreachable", "UNREACH", "Communications link",
      "etwork error", "NetworkError",
      // No response in time
      "imeout", "imed out", "TIMEDOUT", "eadline exceeded", "DeadlineExceeded", "DEADLINE_EXCEEDED",
      // The other side closed the connection
      "socket hang up", "ocket closed", "other side closed", "gone away", "went away",
      "unexpected EOF", "UnexpectedEof", ": EOF", "end of file reached", "nexpected end of stream",
      "IncompleteRead", "ended prematurely", "remature close", "sending to the backend",
      // A server that is not ready
      "navailable", "UNAVAILABLE", "Bad Gateway", "loading the dataset", "system is starting up",
      "system is shutting down"};
  const std::string text = without_identifiers(message);
  return is_failed_fetch(message) ||
         std::ranges::any_of(signs, [&](auto sign) { return strings::contains(text, sign); });
}

bool suggests_outage(std::string_view message) {
  if (names_lost_connection(message)) return true;
  constexpr std::string_view signs[] = {
      // The network
      "conn", "socket", "pipe", "eof", "closed", "timeout", "timed", "deadline", "reach", "route",
      "network", "dial", "resol", "getaddrinfo", "fetch", "http", "url", "status", "retr",
      // A response that was cut off
      "incomplete", "reply", "response", "end of", "protocol", "terminat", "abort", "(char 0)",
      // A server that is not ready
      "available", "ready", "starting", "loading", "shutting", "recover", "leader", "primary",
      "readonly", "read-only", "lock", "lease", "operational", "database", "server", "broker"};
  std::string text = strings::lower_case(without_locations(message));
  for (const char* word : {"release", "already"}) text = strings::replace_all(text, word, "");
  return std::ranges::any_of(signs, [&](auto sign) { return strings::contains(text, sign); });
}

bool suggests_programming_error(std::string_view message) {
  constexpr std::string_view signs[] = {
      // Several languages
      "ssertion", "Check failed", "Sanitizer", "out of bounds", "out of range", "out_of_range",
      "logic_error", "runtime error", "on a `None` value", "with overflow", "SIGSEGV", "SIGABRT",
      // The JVM
      "NullPointer", "OutOfBounds", "ClassCast", "ConcurrentModification", "NoSuchElement",
      "ArithmeticException", "StackOverflow",
      // .NET
      "NullReferenceException", "OutOfRangeException", "KeyNotFoundException",
      "InvalidCastException", "DivideByZeroException",
      // Python, Ruby and JavaScript
      "TypeError", "KeyError", "IndexError", "AttributeError", "NameError", "UnboundLocalError",
      "ZeroDivisionError", "RecursionError", "NoMethodError", "ReferenceError", "RangeError",
      // SQL drivers
      "UndefinedTable", "UndefinedColumn", "UndefinedFunction", "no such table", "no such column",
      "SQLSyntaxError", "error in your SQL syntax", "syntax error at or near",
      // Erlang
      "badmatch", "badarg", "badarith", "function_clause", "case_clause"};
  if (is_perl_or_php_bug(message)) return true;
  return !is_failed_fetch(message) && std::ranges::any_of(signs, [&](std::string_view sign) {
    return message.find(sign) != message.npos;
  });
}

void CrashScanner::scan_line(std::string_view line, Time now) {
  std::string storage;
  line = plain_log_line(line.substr(0, max_line_length), storage);
  line = without_group_margin(line);
  // Twisted indents a whole traceback by a tab, and marks the frame that caught the exception.
  if (expect_ == Expect::python_frames && line.starts_with('\t')) line.remove_prefix(1);
  if (line == "--- <exception caught here> ---") return;
  if (stripped(line).empty()) {
    if (expect_ == Expect::go_frames) expect_ = Expect::nothing;  // the other goroutines follow
    return;
  }
  now_ = now;
  ++lines_;
  if (reports_.empty()) expect_ = Expect::nothing;
  if (mentions_disk_error(line)) disk_error_line_ = lines_;
  if (continue_report(line) || start_report(line) || take_frame(line)) {
    CrashReport& report = reports_.back();
    report.last_seen = now;
    report.last_line = lines_;
    report.mentions_disk_error =
        report.mentions_disk_error || disk_error_line_ >= report.first_line;
  }
  previous_ = line;
}

bool CrashScanner::is_near(std::uint64_t line) const {
  return line > 0 && line + max_gap >= lines_;
}

bool CrashScanner::is_in_burst(const Candidate& candidate) const {
  return is_near(candidate.line) || (candidate.line > 0 && candidate.at + max_burst >= now_);
}

// Whether the last report may have more lines. A stack follows its message however long that is.
bool CrashScanner::is_unfinished() const {
  if (reports_.empty()) return false;
  const CrashReport& report = reports_.back();
  return is_near(report.last_line) ||
         (report.severity != Severity::logged && report.last_seen + max_burst >= now_);
}

// Python draws a margin of bars beside the tracebacks of an exception group. The group's own
// message is the same for every bug, so its first member continues the report as a chained
// traceback would.
std::string_view CrashScanner::without_group_margin(std::string_view line) {
  const std::string_view text = stripped(line);
  if (text.starts_with("+ Exception Group Traceback")) {
    group_ = Group::first_member;
    return text.substr(2);
  }
  if (group_ == Group::other_members && !is_indented(line)) group_ = Group::none;
  if (group_ == Group::none || !is_indented(line)) return line;
  if (text.starts_with("+-")) {
    const bool is_first = group_ == Group::first_member && text.starts_with("+-+-");
    if (!is_first) group_ = Group::other_members;
    is_chained_ = is_first;
    if (is_first && !reports_.empty()) expect_ = Expect::python_member;
    return {};
  }
  if (!text.starts_with('|')) return line;
  return group_ == Group::first_member ? text.substr(std::min<std::size_t>(2, text.size())) : "";
}

void CrashScanner::open(Runtime runtime, Severity severity, std::string_view message, Expect next) {
  CrashReport& report = reports_.emplace_back();
  report.runtime = runtime;
  report.severity = severity;
  report.message = stripped(message);
  report.first_seen = now_;
  report.first_line = lines_;
  report.mentions_disk_error =
      mentions_disk_error(message) || (disk_error_line_ > 0 && disk_error_line_ + 2 >= lines_);
  expect_ = next;
}

void CrashScanner::add_frame(std::string_view frame) {
  std::vector<std::string>& stack = reports_.back().stack;
  // The kernel calls a handler through a nameless frame of the C library. The crash is below that.
  const bool may_be_trampoline =
      frame.starts_with("libc.so.6+") || frame.starts_with("libpthread.so.0+");
  if (may_be_trampoline && is_signal_handler(stack)) return stack.clear();
  // The way from assert() or `throw` to the signal is the same in every program.
  if (stack.empty() && contains_any(frame, {"libc.so.6", "libstdc++.so.6"})) return;
  if (is_cpp_library_frame(frame)) return;
  if (stack.size() < max_frames && !is_runtime_frame(frame)) stack.push_back(demangled(frame));
}

bool CrashScanner::continue_report(std::string_view line) {
  if (expect_ == Expect::python_frames) return continue_python(line);
  if (expect_ == Expect::go_frames) return continue_go(line);
  if (expect_ == Expect::python_member) {  // a member that was never raised has no traceback
    expect_ = Expect::nothing;
    is_chained_ = exception_name(line).empty();
    reports_.back().message = is_chained_ ? "Traceback" : line;
    if (!is_chained_) return true;
  }
  if (!is_unfinished()) return false;
  CrashReport& report = reports_.back();
  const std::string_view text = stripped(line);
  const bool is_next = report.last_line + 1 == lines_;
  if (expect_ == Expect::message) {
    expect_ = Expect::frames;
    const std::size_t arrow = text.find("==> ");  // Redis
    if (arrow != npos) report.message = "Assertion failed:";
    report.message += ' ';
    report.message +=
        arrow != npos ? text.substr(arrow + 4) : text.substr(text.starts_with("# ") ? 2 : 0);
    return true;
  }
  if (is_next && text.starts_with("what():")) {
    report.message += ": ";
    report.message += stripped(text.substr(7));
    return true;
  }
  if (report.runtime == Runtime::python &&
      contains_any(text, {"During handling of the above", "The above exception was the direct"})) {
    if (report.root_cause.empty()) report.root_cause = report.message;
    is_chained_ = true;
    return true;
  }
  if (take_root_cause(line)) return true;
  if (!is_next) return false;
  if (report.runtime == Runtime::dotnet) return text.starts_with("--- End of ");
  if (report.runtime == Runtime::script) {
    return text == "Stack trace:" || text.starts_with("thrown in ") || text.starts_with("... ");
  }
  if (report.runtime == Runtime::jvm_or_node &&
      (text.starts_with("Suppressed: ") || text.starts_with("... "))) {
    expect_ = Expect::nothing;
    return true;
  }
  return false;
}

bool CrashScanner::take_root_cause(std::string_view line) {
  CrashReport& report = reports_.back();
  const std::string_view text = stripped(line);
  if (report.runtime == Runtime::dotnet && text.starts_with("---> ")) {
    report.root_cause = text.substr(5);
    return true;
  }
  if (report.runtime == Runtime::jvm_or_node) {
    for (const std::string_view label : {"Caused by: ", "[cause]: ", "cause: "}) {
      // An enumerable `cause` of Node.js may be any value.
      if (!text.starts_with(label) || (label == "cause: " && !strings::contains(text, "Error")))
        continue;
      report.root_cause = text.substr(label.size());
      expect_ = Expect::nothing;  // the frames of the outer exception are the ones to show
      return true;
    }
  }
  // Ruby's causes have no label, so a bug that follows an exception gets its own report.
  const bool follows_stack = report.last_line + 1 == lines_ || previous_.starts_with("\tfrom ");
  if (!follows_stack || report.first_seen + max_cause_delay < now_ || !is_ruby_exception(line) ||
      !is_ruby_exception(report.message) || has_ruby_log_prefix(report.message) ||
      suggests_programming_error(line)) {
    return false;
  }
  report.root_cause = text;
  expect_ = Expect::nothing;
  return true;
}

// Python prints the outermost frame first and the exception last.
bool CrashScanner::continue_python(std::string_view line) {
  CrashReport& report = reports_.back();
  const std::string_view text = stripped(line);
  if (is_indented(line) && text.starts_with("File \"")) {
    // Only an exception that reached the interpreter has the main module as its outermost frame.
    if (report.stack.empty() && contains_any(text, {"in <module>", "in _run_module_as_main"})) {
      report.severity = Severity::fatal;
    }
    report.stack.emplace(report.stack.begin(), text);
    if (report.stack.size() > max_frames) report.stack.pop_back();
  } else if (!exception_name(line).empty()) {
    report.message = text;
    expect_ = Expect::nothing;
  } else if (!is_indented(line)) {  // another thread wrote this
    if (!is_near(report.last_line)) expect_ = Expect::nothing;
    return false;
  }
  return true;
}

// A frame is two lines: the function with its arguments, then the file.
bool CrashScanner::continue_go(std::string_view line) {
  if (line.starts_with('\t') && !go_function_.empty()) {
    const std::string_view file = stripped(line);
    add_frame(std::exchange(go_function_, {}) + " " +
              std::string(file.substr(0, file.find(" +0x"))));
    return true;
  }
  if (go_function_.empty() && (line.ends_with(')') || line.starts_with("created by "))) {
    const bool is_panic = line.starts_with("panic(");
    go_function_ = line.substr(0, line.ends_with(')') && !is_panic ? line.rfind('(') : npos);
    return true;
  }
  expect_ = Expect::nothing;
  return false;
}

bool CrashScanner::take_frame(std::string_view line) {
  const bool is_recent = is_unfinished();
  if (line.starts_with("faultrig: fatal signal") ||
      strings::contains(line, " crashed by signal: ")) {  // Redis
    // The stack belongs to the assertion or exception that raised the signal, if there was one.
    const bool has_cause = is_recent && reports_.back().severity == Severity::fatal;
    if (!has_cause) open(Runtime::native, Severity::fatal, "", Expect::frames);
    expect_ = reports_.back().stack.empty() ? Expect::frames : Expect::nothing;
    return true;
  }
  if (!is_recent) return false;
  CrashReport& report = reports_.back();
  if (!is_near(report.last_line) && !report.stack.empty()) return false;
  if (line == "Backtrace:" && report.stack.size() <= 1) {  // Redis has printed one frame as "EIP:"
    report.stack.clear();
    expect_ = Expect::frames;
    return true;
  }
  const bool is_from_glibc =
      line.ends_with(']') && strings::contains(line, "[0x") && strings::contains(line, "(");
  const std::string frame =
      is_from_glibc ? glibc_frame(stripped(line)) : std::string(frame_in(line));
  if (frame.empty()) return false;
  const bool is_next = report.last_line + 1 == lines_;
  if (expect_ != Expect::frames || !(is_next || report.stack.empty())) return is_next;
  // Rust puts the file of a frame on a line of its own.
  if (report.runtime == Runtime::rust && stripped(line).starts_with("at ")) {
    if (!report.stack.empty() && previous_.ends_with(report.stack.back())) {
      report.stack.back() += " " + frame;
    }
    return true;
  }
  add_frame(frame);
  return true;
}

bool CrashScanner::start_report(std::string_view line) {
  if (strings::contains(line, "Traceback (most recent call last):")) {
    const bool is_thread = strings::contains(previous_, "Exception in thread");
    if (std::exchange(is_chained_, false) && !reports_.empty()) {
      reports_.back().stack.clear();
      expect_ = Expect::python_frames;
    } else {
      open(Runtime::python, is_thread ? Severity::thread : Severity::logged, "Traceback",
           Expect::python_frames);
      reports_.back().follows_log_message =
          !is_thread && contains_any(previous_, {"ERROR", "WARN"});
      reports_.back().is_ignored = strings::contains(previous_, "Exception ignored ");
    }
    return true;
  }
  if (start_go_panic(line)) return true;
  if (go_panic_.line == lines_) return false;
  if (strings::contains(line, "thread '") && strings::contains(line, " panicked at ")) {
    const bool is_main = strings::contains(line, "thread 'main'");
    // Thread names vary from run to run. Since Rust 1.73 the message has a line of its own.
    open(Runtime::rust, is_main ? Severity::fatal : Severity::thread,
         line.substr(line.find("panicked at ")),
         line.ends_with(':') ? Expect::message : Expect::frames);
    return true;
  }
  // The summary names the place, which the first line of a sanitizer's report does not.
  if (line.starts_with("SUMMARY: ") && strings::contains(line, "Sanitizer: ") &&
      !reports_.empty() && reports_.back().runtime == Runtime::sanitizer) {
    if (!strings::contains(line, "UndefinedBehavior")) reports_.back().message = line.substr(9);
    return true;
  }
  if (const std::size_t at = line.find(": runtime error: ");  // "file.c:3:5: runtime error: "
      at != npos && at > 0 && std::isdigit(static_cast<unsigned char>(line[at - 1])) != 0) {
    open(Runtime::sanitizer, Severity::thread, line, Expect::frames);
    return true;
  }
  if (is_ruby_exception(line)) {
    const bool may_survive =
        strings::contains(previous_, "terminated with exception") || has_ruby_log_prefix(line);
    open(Runtime::script, may_survive ? Severity::thread : Severity::fatal, line, Expect::frames);
    return true;
  }
  if (is_elixir_exception(line) || is_perl_or_php_bug(line)) {
    open(Runtime::script, Severity::logged, line, Expect::frames);
    return true;
  }
  if (start_exception(line)) return true;
  const auto* const marker = std::ranges::find_if(markers, [&](const Marker& one) {
    return strings::contains(line, one.text) && strings::contains(line, one.also);
  });
  if (marker == std::end(markers)) return false;
  open(marker->runtime, marker->severity,
       line.substr(marker->drops_prefix ? line.find(marker->text) : 0),
       marker->message_follows ? Expect::message : Expect::frames);
  return true;
}

// Other programs begin lines with "panic:" too, so a goroutine has to follow.
bool CrashScanner::start_go_panic(std::string_view line) {
  // The runtime's own line has no prefix, unless it landed in the middle of another line.
  const std::size_t marker = go_panic_.text.find("panic");
  const bool is_recovered = marker != 0 && marker != npos && !go_panic_.text.starts_with("fatal");
  const bool has_panic = is_recovered ? is_near(go_panic_.line) : is_in_burst(go_panic_);
  if (has_panic && line.starts_with("goroutine ") && line.ends_with("]:")) {
    open(Runtime::go, is_recovered ? Severity::logged : Severity::fatal, go_panic_.text,
         Expect::go_frames);
    if (disk_error_line_ > 0 && disk_error_line_ + 2 >= go_panic_.line) {
      reports_.back().mentions_disk_error = true;
    }
    go_panic_ = {};
    go_function_.clear();
    return true;
  }
  const bool is_panic = strings::contains(line, "panic: ") || line.starts_with("fatal error: ") ||
                        is_go_signal(line) || strings::contains(line, "http: panic serving");
  // An indented one happened during the first.
  if (is_panic && !(has_panic && is_indented(line))) go_panic_ = {std::string(line), lines_, now_};
  return false;
}

// Java and Node.js print an exception the same way whether or not it was caught, so a report begins
// at the first frame, and the lines before it tell which it was.
bool CrashScanner::start_exception(std::string_view line) {
  constexpr std::string_view in_thread = "Exception in thread \"";
  if (const std::size_t at = line.find(in_thread); at != npos) {
    const std::size_t quote = line.find("\" ", at + in_thread.size());
    open(Runtime::jvm_or_node,
         strings::contains(line, "\"main\"") ? Severity::fatal : Severity::thread,
         line.substr(quote == npos ? 0 : quote + 2), Expect::frames);
    return true;
  }
  if (line.starts_with("Node.js v")) return end_node_exception();
  if (contains_any(line, {"Uncaught", "uncaught"})) uncaught_line_ = lines_;
  const std::string_view text = stripped(line);
  // Node.js prints the file and line of the `throw`, its source, carets below that, and the value.
  const std::size_t colon = line.find_last_not_of("0123456789");
  if (colon != npos && colon + 1 < line.size() && line[colon] == ':') location_line_ = lines_;
  if (text.find_first_not_of('^') == npos && location_line_ > 0 && location_line_ + 2 >= lines_) {
    caret_line_ = lines_;
    return false;
  }
  if (caret_line_ > 0 && caret_line_ + 1 == lines_) {  // anything can be thrown
    error_ = thrown_ = {std::string(line), lines_, now_};
    return false;
  }
  const bool is_thrown = error_.line == thrown_.line && is_in_burst(thrown_);
  if (contains_any(exception_name(line), {"Error", "Exception", "Throwable"})) {
    if (!is_thrown) error_ = {std::string(line), lines_, now_};
    return false;
  }
  if (!is_indented(line) || !text.starts_with("at ")) return false;
  if (!is_thrown && !is_near(error_.line)) {
    // A class can have any name. The lines of a report that is open are not a new one.
    const bool is_taken = !reports_.empty() && reports_.back().last_line + 1 == lines_;
    if (is_taken || !strings::contains(exception_name(previous_), ".")) return false;
    error_ = {previous_, lines_ - 1, now_};
  }
  const bool is_uncaught = is_thrown || (uncaught_line_ > 0 && uncaught_line_ + 1 >= error_.line);
  open(Runtime::jvm_or_node, is_uncaught ? Severity::thread : Severity::logged, error_.text,
       Expect::frames);
  reports_.back().first_line = std::exchange(error_, {}).line;
  add_frame(frame_in(line));
  return true;
}

// Node.js prints its version after an uncaught exception and all of its fields. Whatever looked
// like a report among those fields was part of the exception.
bool CrashScanner::end_node_exception() {
  const Candidate first = is_in_burst(thrown_) ? thrown_ : error_;
  const auto report = std::find_if(reports_.rbegin(), reports_.rend(), [&](const CrashReport& one) {
    return one.runtime == Runtime::jvm_or_node && one.last_seen + max_burst >= now_ &&
           (!is_in_burst(first) || one.first_line == first.line);
  });
  if (report != reports_.rend()) {
    reports_.erase(report.base(), reports_.end());
  } else if (is_in_burst(first)) {  // it has no stack
    open(Runtime::jvm_or_node, Severity::fatal, first.text, Expect::nothing);
    reports_.back().first_line = first.line;
  } else {
    return false;  // the program prints the version itself
  }
  reports_.back().severity = Severity::fatal;
  expect_ = Expect::nothing;
  error_ = thrown_ = {};
  return true;
}

}  // namespace faultrig
