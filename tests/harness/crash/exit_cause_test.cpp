// The logs here have the shape of what each runtime really prints.
#include "harness/crash/exit_cause.hpp"
#include "harness/run/run_record.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <csignal>
#include <sstream>

namespace faultrig {
namespace {

using std::chrono::seconds;

struct ExitedProcess {
  explicit ExitedProcess(const std::string& output, Time at = {}) { print(output, at); }
  void print(const std::string& output, Time at) {
    std::istringstream lines(output);
    for (std::string line; std::getline(lines, line);) log.add_line(line, at);
  }
  ProcessLog::Outcome exit(const std::string& how, FaultExposure faults = {}, Time at = {}) {
    return log.explain_exit(how, at, faults, policy,
                            {policy.allowed_patterns.begin(), policy.allowed_patterns.end()});
  }

  CrashList tracebacks;
  FailurePolicy policy;
  ProcessLog log{"n1", tracebacks};
};

constexpr FaultExposure during_disk_fault{true, false, false};
constexpr FaultExposure after_bit_flips{false, true, false};
constexpr FaultExposure after_removal{false, false, true};

std::string python_uncaught(const std::string& exception) {
  return "Traceback (most recent call last):\n"
         "  File \"/srv/kv.py\", line 90, in <module>\n    main()\n"
         "  File \"/srv/kv.py\", line 12, in main\n    store[key]\n    ~~~~~^^^^^\n" +
         exception + "\n";
}

std::string go_panic(const std::string& message) {
  return "panic: " + message +
         "\n\ngoroutine 7 [running]:\npanic({0x4a1, 0xc000})\n\t/go/src/runtime/panic.go:884 "
         "+0x212\n"
         "main.(*Log).get(0xc0000, 0x3)\n\t/src/log.go:31 +0x1d\ncreated by main.main\n"
         "\t/src/main.go:9 +0x25\n\ngoroutine 1 [select]:\nmain.main()\n\t/src/main.go:10 +0x2a\n";
}

std::string repeated(const std::string& lines, int times) {
  std::string text;
  for (int i = 0; i < times; ++i) text += lines;
  return text;
}

std::string node_uncaught(const std::string& error, const std::string& fields = "") {
  return "node:events:502\n      throw er; // Unhandled 'error' event\n      ^\n\n" + error +
         "\n    at append (/srv/kv.js:3:12) {\n" + fields + "}\n\nNode.js v20.1.0\n";
}

std::string cpp_uncaught(const std::string& type, const std::string& what) {
  return "terminate called after throwing an instance of '" + type + "'\n  what():  " + what +
         "\nfaultrig: fatal signal 6\nfaultrig: at main+0x1b (kv)\n";
}

std::string java_uncaught(const std::string& exception) {
  return "Exception in thread \"main\" " + exception + "\n\tat kv.Log.get(Log.java:8)\n";
}

const std::string broken_pipe =
    "Exception occurred during processing of request from ('10.77.2.1', 40112)\n"
    "Traceback (most recent call last):\n"
    "  File \"/usr/lib/python3.11/socketserver.py\", line 834, in write\n    "
    "self._sock.sendall(b)\n"
    "BrokenPipeError: [Errno 32] Broken pipe\n";

std::string ruby_exception(const std::string& message) {
  return "w.rb:5:in `poll': " + message + "\n\tfrom w.rb:4:in `loop'\n\tfrom w.rb:3:in `<main>'\n";
}

std::string dotnet_uncaught(const std::string& exception) {
  return "Unhandled exception. " + exception + "\n" + repeated("   at Http.Send(Request r)\n", 20) +
         "--- End of stack trace from previous location ---\n" + repeated("   at P.Main()\n", 40) +
         "faultrig: fatal signal 6\nfaultrig: at libcoreclr.so+0x638e08\n";
}

// The crash of a worker that a fault may have cut off; "" if its exit is excused, and "unknown" if
// it may or may not be a bug.
std::string crash_of_worker(const std::string& output, const std::string& how = "exit 1") {
  FaultExposure faults;
  faults.may_have_lost_dependency = true;
  const ProcessLog::Outcome outcome = ExitedProcess(output).exit(how, faults);
  if (outcome.crash) return outcome.crash->message;
  return outcome.may_be_bug ? "unknown" : "";
}

TEST(ExitCause, ruby_prints_the_causes_of_an_exception_after_it) {
  const std::string bug = "undefined method `reset' for nil (NoMethodError)";
  const std::string timeout = ruby_exception("Connection timed out (Errno::ETIMEDOUT)");
  const std::string wrapper = ruby_exception("cannot poll (Queue::Error)");
  EXPECT_EQ(crash_of_worker(ruby_exception(bug) + wrapper + timeout), "w.rb:5:in `poll': " + bug);
  EXPECT_EQ(crash_of_worker(timeout + ruby_exception(bug) + timeout), "w.rb:5:in `poll': " + bug);
  EXPECT_EQ(crash_of_worker(wrapper + timeout), "");
  EXPECT_EQ(crash_of_worker(wrapper), "unknown");

  ExitedProcess survivor(ruby_exception(bug));
  survivor.print(timeout, seconds(3));
  FaultExposure faults;
  faults.may_have_lost_dependency = true;
  EXPECT_FALSE(survivor.exit("exit 1", faults, seconds(3)).crash);
}

TEST(ExitCause, the_abort_of_dotnet_is_explained_by_its_exception) {
  const std::string reset =
      "\n ---> System.Net.Http.HttpIOException: The response ended prematurely.";
  const std::string failure = "System.Net.Http.HttpRequestException: An error occurred.";
  EXPECT_EQ(crash_of_worker(dotnet_uncaught(failure + reset), "signal 6"), "");
  const std::string bug = "System.KeyNotFoundException: Connection";
  EXPECT_EQ(crash_of_worker(dotnet_uncaught(bug), "signal 6"), "Unhandled exception. " + bug);
  const std::string gap = dotnet_uncaught("Kv.GapException: 4");
  EXPECT_EQ(crash_of_worker(gap, "signal 6"), "unknown");
  EXPECT_EQ(ExitedProcess(gap).exit("signal 6").crash.value_or(Crash()).message,
            "Unhandled exception. Kv.GapException: 4");
}

TEST(ExitCause, a_bug_that_ends_perl_or_php_is_a_crash) {
  const std::string perl = "Can't call method \"audit\" on an undefined value at w.pl line 2.";
  const std::string php =
      "PHP Fatal error:  Uncaught Error: Call to a member function g() on null in w.php:1";
  const std::string php_stack = "\nStack trace:\n" + repeated("#0 w.php(1): f()\n", 5) +
                                "#1 [internal function]: g()\n#2 {main}\n  thrown in w.php\n";
  EXPECT_EQ(crash_of_worker(perl + "\n", "exit 255"), perl);
  EXPECT_EQ(crash_of_worker(perl + "\n" + repeated("\tmain::f() called at w.pl line 3\n", 5)),
            perl);
  EXPECT_EQ(crash_of_worker(php + php_stack, "exit 255"), php);
  EXPECT_EQ(crash_of_worker("DBI connect failed at w.pl line 2.\n", "exit 255"), "");
  EXPECT_EQ(
      crash_of_worker("PHP Fatal error:  Uncaught Error: Class \"Redis\" not found" + php_stack),
      "");
  // A web server logs the error of one request, and continues.
  EXPECT_EQ(crash_of_worker(php + php_stack + repeated("[200]: GET /\n", 5), "exit 1"), "");
}

TEST(ExitCause, a_worker_may_die_of_a_dependency_that_closes_its_connection_or_is_starting) {
  for (const std::string& output :
       {ruby_exception("end of file reached (EOFError)"), go_panic("Get \"http://api/\": EOF"),
        go_panic("context deadline exceeded"),
        std::string("thread 'main' panicked at w.rs:4:1:\nError { kind: UnexpectedEof }\n"),
        python_uncaught("OSError: No route to host"),
        python_uncaught("http.client.IncompleteRead: IncompleteRead(0 bytes read)"),
        python_uncaught("BusyLoadingError: Redis is loading the dataset in memory"),
        java_uncaught("kv.SqlException: FATAL: the database system is starting up")}) {
    EXPECT_EQ(crash_of_worker(output), "") << output;
    EXPECT_TRUE(ExitedProcess(output).exit("exit 1").crash) << output;
  }
}

TEST(ExitCause, a_worker_whose_exception_may_be_an_outage_or_a_bug_is_unknown) {
  const std::string while_handling =
      python_uncaught("ConnectionResetError: [Errno 104]") +
      "\nDuring handling of the above exception, another exception occurred:\n\n";
  EXPECT_EQ(crash_of_worker(while_handling + python_uncaught("RuntimeError: giving up")), "");
  EXPECT_EQ(crash_of_worker(while_handling + python_uncaught("ValueError: negative")), "unknown");
  EXPECT_EQ(crash_of_worker(python_uncaught("ValueError: negative")), "unknown");
  EXPECT_EQ(crash_of_worker(ruby_exception("must not be negative (ArgumentError)") +
                            ruby_exception("Connection refused (Errno::ECONNREFUSED)")),
            "unknown");
  EXPECT_EQ(crash_of_worker(python_uncaught("EOFError: Ran out of input")), "unknown");
  EXPECT_EQ(crash_of_worker(go_panic("amqp: channel was closed by the broker")), "unknown");
}

TEST(ExitCause, the_location_of_an_error_does_not_excuse_it) {
  for (const char* output :
       {"timeout.rb:3:in `block in reconnect': gap in the log (Corrupt)\n",
        "thread 'main' panicked at src/connection.rs:4:9:\ngap in the log\n"}) {
    EXPECT_EQ(crash_of_worker(output), "unknown") << output;
    EXPECT_TRUE(ExitedProcess(output).exit("exit 1").crash) << output;
  }
}

TEST(ExitCause, the_name_of_a_field_does_not_excuse_an_error) {
  FaultExposure starting;
  starting.is_starting = starting.is_restarting = true;
  starting.is_connecting = starting.may_have_lost_dependency = true;
  for (const char* error : {"Invalid: connection_fee is negative", "Violation: leases.id"}) {
    EXPECT_EQ(crash_of_worker(python_uncaught(error)), "unknown") << error;
    EXPECT_TRUE(ExitedProcess(python_uncaught(error)).exit("exit 1", starting).may_be_bug) << error;
  }
  EXPECT_EQ(crash_of_worker(python_uncaught("pg8000.exceptions.InterfaceError: network error")),
            "");
  EXPECT_EQ(crash_of_worker(python_uncaught("socket.timeout: _ssl.c:989")), "");
}

TEST(ExitCause, a_starting_service_is_excused_only_for_what_its_predecessor_may_have_left) {
  FaultExposure starting;
  starting.is_starting = true;
  const auto outcome = [&](const char* error) {
    return ExitedProcess(python_uncaught(error)).exit("exit 1", starting);
  };
  EXPECT_TRUE(outcome("RuntimeError: order 100 cannot be released").crash);
  EXPECT_TRUE(outcome("RuntimeError: order 100 was already shipped").may_be_bug);
  const auto leftover = outcome("ValueError: There exists an active worker named 'w' already");
  EXPECT_FALSE(leftover.crash || leftover.may_be_bug);
}

TEST(ExitCause, a_restarted_node_may_wait_for_what_its_predecessor_held_in_any_usual_words) {
  FaultExposure restarting;
  restarting.is_restarting = true;
  for (const char* error :
       {"Error: Lock file is already being held", "RuntimeError: Already running (1s ago)",
        "RuntimeError: another instance appears to be up", "OSError: stale PID file",
        "filelock._error.Timeout: The file lock 'a.lock' could not be acquired",
        "portalocker.exceptions.AlreadyLocked: busy", "RuntimeError: Lease not expired",
        "RuntimeError: the previous owner is still alive"}) {
    EXPECT_FALSE(ExitedProcess(python_uncaught(error)).exit("exit 1", restarting).crash) << error;
    EXPECT_TRUE(ExitedProcess(python_uncaught(error)).exit("exit 1").crash) << error;
  }
  for (const char* error :
       {"RuntimeError: block 7 is corrupt", "RuntimeError: previous term does not match",
        "RuntimeError: lock poisoned", "KeyError: 'lock'", "RuntimeError: deadlock on release"}) {
    EXPECT_TRUE(ExitedProcess(python_uncaught(error)).exit("exit 1", restarting).crash) << error;
  }
}

TEST(ExitCause, an_exception_without_any_sign_of_an_outage_is_a_crash_only_outside_one) {
  const std::string panic = go_panic("context canceled");
  EXPECT_EQ(crash_of_worker(panic), "unknown");
  EXPECT_EQ(ExitedProcess(panic).exit("exit 2").crash.value_or(Crash()).message,
            "panic: context canceled");
}

TEST(ExitCause, a_pattern_may_allow_a_signal_that_left_no_report) {
  ExitedProcess process("");
  process.policy.allowed_patterns = {"SIGPIPE"};
  EXPECT_EQ(process.exit("signal 13").cause, ExitCause::allowed);
}

TEST(ExitCause, only_a_worker_may_die_of_sigpipe) {
  EXPECT_EQ(crash_of_worker("", "signal 13"), "");
  EXPECT_TRUE(ExitedProcess("").exit("signal 13").crash);
}

TEST(ExitCause, a_traceback_is_listed_with_an_exit_that_followed_a_later_occurrence) {
  ExitedProcess worker(python_uncaught("TimeoutError: timed out"));
  worker.log.flush();
  worker.print(python_uncaught("TimeoutError: timed out"), seconds(9));
  FaultExposure faults;
  faults.may_have_lost_dependency = true;
  worker.exit("exit 1", faults, seconds(9));
  ASSERT_EQ(worker.tracebacks.distinct.size(), 1u);
  EXPECT_EQ(worker.tracebacks.distinct.front().exit, "exit status 1");
}

TEST(ExitCause, a_worker_may_die_of_a_lost_lease) {
  EXPECT_EQ(crash_of_worker(python_uncaught("LeadershipLost: exiting")), "");
  EXPECT_EQ(crash_of_worker(go_panic("the lease has expired")), "");
  EXPECT_EQ(crash_of_worker(go_panic("job 7 was lost")), "unknown");
  EXPECT_EQ(crash_of_worker(python_uncaught("KeyError: lease_lost")), "KeyError: lease_lost");
  EXPECT_TRUE(ExitedProcess(go_panic("the lease has expired")).exit("exit 2").crash);
}

TEST(ExitCause, a_logged_exception_does_not_make_a_later_exit_a_crash) {
  const auto is_crash = [](const std::string& exception, const std::string& after) {
    return ExitedProcess("ERROR poll failed\n" + python_uncaught(exception) + after)
        .exit("exit 1")
        .crash.has_value();
  };
  EXPECT_FALSE(is_crash("TimeoutError: timed out", "lost the lease, exiting\n"));
  EXPECT_TRUE(is_crash("TimeoutError: timed out", ""));
  EXPECT_TRUE(is_crash("KeyError: 5", "exiting\n"));
  const std::string again = "ERROR poll failed\n" + python_uncaught("KeyError: 5");
  EXPECT_FALSE(is_crash("KeyError: 5", again + "max requests reached\n"));
  EXPECT_TRUE(is_crash("KeyError: 5", again));
}

TEST(ExitCause, a_bug_that_is_logged_just_before_a_failing_exit_is_a_crash) {
  const auto is_crash = [](const std::string& exception, const char* how, Time at = {}) {
    const std::string output =
        "ERROR fatal\nTraceback (most recent call last):\n"
        "  File \"/srv/kv.py\", line 12, in step\n    store[key]\n" +
        exception + "\nbye\n";
    return ExitedProcess(output).exit(how, {}, at).crash.has_value();
  };
  EXPECT_TRUE(is_crash("KeyError: 5", "exit 1"));
  EXPECT_FALSE(is_crash("KeyError: 5", "exit 0"));
  EXPECT_FALSE(is_crash("KeyError: 5", "exit 1", seconds(3)));
  EXPECT_FALSE(is_crash("TimeoutError: timed out", "exit 1"));
}

TEST(ExitCause, the_main_module_may_catch_an_exception_and_then_stop_on_purpose) {
  const auto is_crash = [](const std::string& output) {
    return ExitedProcess(output).exit("exit 1").crash.has_value();
  };
  const std::string refused = python_uncaught("ConnectionRefusedError: [Errno 111] refused");
  EXPECT_FALSE(is_crash(refused + "will retry\n" + refused + "lost the primary\n"));
  EXPECT_FALSE(is_crash(refused + "shutting down\n"));
  EXPECT_TRUE(is_crash(refused + "will retry\n" + refused));
  EXPECT_TRUE(is_crash(refused + "GET /keys/1 200\n"));
}

TEST(ExitCause, a_pipe_that_exits_with_0_does_not_hide_a_crash) {
  const auto is_crash = [](const std::string& output, Time at = {}) {
    return ExitedProcess(output).exit("exit 0", {}, at).crash.has_value();
  };
  EXPECT_TRUE(is_crash(go_panic("no such entry")));
  EXPECT_TRUE(is_crash(python_uncaught("KeyError: 5")));
  EXPECT_TRUE(is_crash(python_uncaught("KeyError: 5") + "the server exited with 1\n"));
  EXPECT_FALSE(is_crash(python_uncaught("KeyError: 5") + "sent job 6\nbatch finished\n"));
  EXPECT_FALSE(is_crash(python_uncaught("ConnectionError: the lease has ended")));
  EXPECT_FALSE(is_crash(go_panic("no such entry"), seconds(3)));
}

TEST(ExitCause, a_failing_disk_does_not_excuse_a_misused_channel_or_lock) {
  FaultExposure faults = during_disk_fault;
  faults.is_disk_failing = true;
  for (const char* message : {"close of closed channel", "sync: unlock of unlocked mutex"}) {
    EXPECT_TRUE(ExitedProcess(go_panic(message)).exit("exit 2", faults).crash) << message;
  }
  EXPECT_FALSE(ExitedProcess(go_panic("fsync: no room")).exit("exit 2", faults).crash);
}

TEST(ExitCause, a_colored_traceback_is_a_crash) {
  ExitedProcess process(python_uncaught("\033[1;35mKeyError\033[0m: \033[35m7\033[0m\r"));
  const ProcessLog::Outcome outcome = process.exit("exit 1");
  ASSERT_TRUE(outcome.crash);
  EXPECT_EQ(outcome.crash->message, "KeyError: 7");
}

TEST(ExitCause, each_runtime_gives_its_message_and_the_top_of_its_stack) {
  struct Case {
    std::string output, how, message, top_frame;
  };
  const std::vector<Case> cases = {
      {"kv: log.c:677: logTermOf: Assertion `index > 0' failed.\nfaultrig: fatal signal 6\n"
       "faultrig: at libc.so.6+0x8aeec\nfaultrig: at abort+0xd2 (libc.so.6)\n"
       "faultrig: at _ZN4raft3Log3getEi+0x1c (kv)\n",
       "signal 6 (SIGABRT)", "kv: log.c:677: logTermOf: Assertion `index > 0' failed.",
       "raft::Log::get(int)+0x1c (kv)"},
      {"faultrig: fatal signal 11\nfaultrig: at apply+0x1b (kv)\n", "exit 139",
       "SIGSEGV (segmentation fault) in apply", "apply+0x1b (kv)"},
      {"# Redis 4.0.0 crashed by signal: 11\nBacktrace:\nkv(logStackTrace+0x4)[0x55]\n"
       "kv(sigsegvHandler+0xa)[0x55]\n/lib/libc.so.6(+0x3c050)[0x7f]\n"
       "/lib/libc.so.6(+0x15a)[0x7f]\nkv(loadConfig+0x1b)[0x55]\n/lib/libc.so.6(+0x27)[0x7f]\n",
       "signal 11", "SIGSEGV (segmentation fault) in loadConfig", "loadConfig+0x1b (kv)"},
      {"", "signal 8 (SIGFPE)", "SIGFPE (arithmetic error)", ""},
      {"terminate called after throwing an instance of 'std::logic_error'\n  what():  no term\n",
       "signal 6", "terminate called after throwing an instance of 'std::logic_error': no term",
       ""},
      {"7:M 26 Dec 2026 # === ASSERTION FAILED ===\n7:M 26 Dec 2026 # ==> module.c:41 'x' is not "
       "true\n"
       "EIP:\n/lib/libc.so.6(+0x8aeec)[0x7f]\n\nBacktrace:\n/lib/libc.so.6(abort+0xd3)[0x7f]\n"
       "redis-server *:6379(RM_Call+0x3f)[0x55d0c1]\nfaultrig: redis ended (signal 11)\n",
       "exit 1", "Assertion failed: module.c:41 'x' is not true", "RM_Call+0x3f (redis-server)"},
      {"==9==ERROR: AddressSanitizer: heap-use-after-free on address 0x602 at pc 0x55\n"
       "WRITE of size 4 at 0x602 thread T0\n    #0 0x55d in apply /src/kv.c:5\n\nfreed by thread "
       "T0:\n"
       "    #0 0x7f1 in free\nSUMMARY: AddressSanitizer: heap-use-after-free /src/kv.c:5 in "
       "apply\n",
       "exit 1", "AddressSanitizer: heap-use-after-free /src/kv.c:5 in apply", "apply /src/kv.c:5"},
      {"half a l" + go_panic("gap").substr(0, go_panic("gap").find("\ngoroutine 1")), "exit 2",
       "half a lpanic: gap", "main.(*Log).get /src/log.go:31"},
      {go_panic("log not found"), "exit 2", "panic: log not found",
       "main.(*Log).get /src/log.go:31"},
      {"thread 'raft-2' (81) panicked at src/log.rs:4:9:\nterm went back\nstack backtrace:\n"
       "   0: core::panicking::panic_fmt\n   1: kv::log::append\n             at ./src/log.rs:4:9\n"
       "thread 'main' panicked at src/main.rs:2:5:\ncalled `Result::unwrap()` on an `Err` value\n",
       "exit 101", "panicked at src/log.rs:4:9: term went back",
       "kv::log::append ./src/log.rs:4:9"},
      {"Exception in thread \"main\" java.lang.IllegalStateException: gap\n\tat "
       "kv.Log.get(Log.java:8)\n"
       "Caused by: java.io.EOFException\n\tat kv.Disk.read(Disk.java:3)\n\t... 1 more\n",
       "exit 1", "java.lang.IllegalStateException: gap", "kv.Log.get(Log.java:8)"},
      {python_uncaught("KeyError: 5") + "shutting down\n", "exit 1", "KeyError: 5",
       "File \"/srv/kv.py\", line 12, in main"},
      {python_uncaught("KeyError: 5"), "when a timer fired, it ended with exit code 1",
       "KeyError: 5", "File \"/srv/kv.py\", line 12, in main"},
      {"/srv/kv.js:3\n  log.at(i).term;\n           ^\n\nTypeError: Cannot read properties of "
       "undefined\n"
       "    at append (/srv/kv.js:3:12)\n\nNode.js v20.1.0\n",
       "exit 1", "TypeError: Cannot read properties of undefined", "append (/srv/kv.js:3:12)"},
      {"kv.js:1\nthrow 'no quorum';\n^\nno quorum\n(Use `node --trace-uncaught ...`)\n\nNode.js "
       "v20.1.0\n",
       "exit 1", "no quorum", ""},
      {"kv.rb:4:in `append': gap in the log (RuntimeError)\n\tfrom kv.rb:9:in `<main>'\n", "exit 1",
       "kv.rb:4:in `append': gap in the log (RuntimeError)", "kv.rb:9:in `<main>'"},
      {"bin/kv:4:in 'File#initialize': No such file (Errno::ENOENT)\n\tfrom bin/kv:9:in 'main'\n",
       "exit 1", "bin/kv:4:in 'File#initialize': No such file (Errno::ENOENT)",
       "bin/kv:9:in 'main'"},
      {"kv.rb:4:in `write': Broken pipe (Errno::EPIPE)\n", "exit 1",
       "kv.rb:4:in `write': Broken pipe (Errno::EPIPE)", ""},
      {"** (Store.Corrupt) gap\n    (kv 0.1.0) lib/log.ex:4: Log.get/1\n", "exit 1",
       "** (Store.Corrupt) gap", "(kv 0.1.0) lib/log.ex:4: Log.get/1"},
      {node_uncaught("Corrupt: gap"), "exit 1", "Corrupt: gap", "append (/srv/kv.js:3:12) {"},
      {"#\n# Fatal error in , line 0\n# Fatal JavaScript invalid size error 9\n#\n", "exit 133",
       "Fatal error in , line 0 Fatal JavaScript invalid size error 9", ""},
      {"Terminating due to java.lang.OutOfMemoryError: Java heap space\n", "exit 3",
       "Terminating due to java.lang.OutOfMemoryError: Java heap space", ""},
      {"ERROR giving up\nkv.Corrupt: gap\n\tat kv.Log.get(Log.java:8)\n", "exit 1",
       "kv.Corrupt: gap", "kv.Log.get(Log.java:8)"},
      {"SIGILL: illegal instruction\nPC=0x4 m=0\n\ngoroutine 1 [running]:\nmain.f()\n\t/f.go:3\n",
       "exit 2", "SIGILL: illegal instruction", "main.f /f.go:3"},
      {"  + Exception Group Traceback (most recent call last):\n"
       "  |   File \"kv.py\", line 6, in <module>\n  |     asyncio.run(main())\n"
       "  | ExceptionGroup: unhandled errors in a TaskGroup (2 sub-exceptions)\n"
       "  +-+---------------- 1 ----------------\n    | Traceback (most recent call last):\n"
       "    |   File \"kv.py\", line 2, in apply\n    | KeyError: 5\n"
       "    +---------------- 2 ----------------\n    | Traceback (most recent call last):\n"
       "    |   File \"kv.py\", line 3, in send\n    | ValueError: 6\n"
       "    +------------------------------------\n",
       "exit 1", "KeyError: 5", "File \"kv.py\", line 2, in apply"},
      {"\tTraceback (most recent call last):\n\t--- <exception caught here> ---\n"
       "\t  File \"kv.py\", line 2, in apply\n\t    log[5]\n\tKeyError: 5\n",
       "exit 1", "KeyError: 5", "File \"kv.py\", line 2, in apply"},
      {"Kernel pid terminated (application_controller) ({application_terminated,kv,shutdown})\n\n"
       "Crash dump is being written to: erl_crash.dump...done\n",
       "exit 1",
       "Kernel pid terminated (application_controller) ({application_terminated,kv,shutdown})", ""},
  };
  for (const Case& one : cases) {
    SCOPED_TRACE(one.output);
    ExitedProcess process("starting\n" + broken_pipe + one.output);
    const Crash crash = process.exit(one.how).crash.value_or(Crash());
    EXPECT_EQ(crash.message, one.message);
    EXPECT_EQ(crash.stack.empty() ? "" : crash.stack.front(), one.top_frame);
    ASSERT_EQ(process.tracebacks.distinct.size(), 1U);
    EXPECT_EQ(process.tracebacks.distinct[0].message, "BrokenPipeError: [Errno 32] Broken pipe");
  }
}

TEST(ExitCause, a_report_can_have_any_length) {
  const std::string text = repeated("more of the message\n", 300);
  const std::pair<std::string, std::string> cases[] = {
      {node_uncaught("Error: lost", repeated("  setting: 1,\n", 300)), "Error: lost"},
      {node_uncaught("Error: lost", repeated("  note: 'assertion failed',\n", 300)), "Error: lost"},
      {node_uncaught("Error: lost\n" + text + "TypeError: quoted"), "Error: lost"},
      {go_panic("lost\n" + text), "panic: lost"},
      {java_uncaught("kv.Lost: entry\n" + text), "kv.Lost: entry"},
      {"kv.rb:4:in `f': lost (Lost)\n" + text + "\tfrom kv.rb:9\n", "kv.rb:4:in `f': lost (Lost)"},
      {python_uncaught("Lost: entry\n" + text), "Lost: entry"},
      {python_uncaught("Lost: entry") + repeated(broken_pipe, 100), "Lost: entry"}};
  for (const auto& [output, message] : cases) {
    const Crash crash = ExitedProcess(output).exit("exit 1").crash.value_or(Crash());
    EXPECT_EQ(crash.message, message) << output.substr(0, 200);
    EXPECT_FALSE(crash.stack.empty()) << output.substr(0, 200);
  }
}

TEST(ExitCause, any_signal_is_a_crash_unless_it_asks_to_stop_or_enforces_a_limit) {
  const auto outcome = [](int signal, int base) {
    const std::string how = base == 0 ? "signal " : "exit ";
    return ExitedProcess("").exit(how + std::to_string(base + signal));
  };
  for (const int base : {0, 128}) {
    for (const int signal : {SIGTRAP, SIGPIPE, SIGSYS, SIGQUIT, SIGALRM, SIGUSR1, SIGUSR2}) {
      EXPECT_EQ(outcome(signal, base).cause, ExitCause::crash) << signal;
    }
    // The last two never end a process, so such a status is the program's own.
    for (const int signal : {SIGTERM, SIGINT, SIGHUP, SIGXCPU, SIGXFSZ, SIGCHLD, SIGWINCH}) {
      EXPECT_EQ(outcome(signal, base).cause, ExitCause::unexplained) << signal;
    }
  }
  EXPECT_EQ(outcome(SIGPIPE, 0).crash.value_or(Crash()).message, "SIGPIPE (broken pipe)");
  EXPECT_EQ(outcome(46, 0).cause, ExitCause::crash);
  EXPECT_EQ(outcome(46, 128).exit, "exit status 174");
}

TEST(ExitCause, a_code_in_capitals_names_a_lost_connection_but_a_variable_does_not) {
  EXPECT_TRUE(names_lost_connection("Error: write CONNECTION_CLOSED db:5432"));
  EXPECT_FALSE(names_lost_connection("KeyError: 'DB_CONNECTION_STRING'"));
}

TEST(ExitCause, a_crash_names_its_root_cause) {
  const std::pair<std::string, std::string> cases[] = {
      {java_uncaught("kv.Failed") + "Caused by: kv.Middle\n\t... 1 more\nCaused by: kv.Root: x\n",
       "Caused by: kv.Root: x"},
      {node_uncaught("Error: failed", "  [cause]: Error: root\n      at f (kv.js:1:1)\n"),
       "Caused by: Error: root"},
      {node_uncaught("Error: failed", "  cause: Error: root\n      at f (kv.js:1:1)\n"),
       "Caused by: Error: root"},
      {python_uncaught("EOFError: root") +
           "\nThe above exception was the direct cause of the following exception:\n\n" +
           python_uncaught("Failed"),
       "Caused by: EOFError: root"}};
  for (const auto& [output, cause] : cases) {
    EXPECT_EQ(ExitedProcess(output).exit("exit 1").crash.value_or(Crash()).log, std::vector{cause});
  }
}

TEST(ExitCause, an_exit_is_shown_with_the_exception_that_was_logged_before_it) {
  ExitedProcess process(
      "java.net.ConnectException: refused\n\tat kv.Net.open(Net.java:3)\n"
      "java.lang.RuntimeException: cannot serve\n\tat kv.Main.main(Main.java:9)\n"
      "Caused by: java.io.IOException: the index is empty\n\tat kv.Store.load(Store.java:7)\n"
      "java.lang.InterruptedException\n\tat kv.Timer.run(Timer.java:2)\nERROR exit code 1\n");
  EXPECT_EQ(process.exit("exit 1").cause, ExitCause::unexplained);
  EXPECT_EQ(process.tracebacks.distinct.at(1).exit, "exit status 1") << "it did not keep running";
  EXPECT_EQ(process.log.last_lines(2),
            (std::vector<std::string>{"java.lang.RuntimeException: cannot serve",
                                      "Caused by: java.io.IOException: the index is empty",
                                      "ERROR exit code 1"}));
}

TEST(ExitCause, an_exit_without_a_report_of_its_own_is_not_a_crash) {
  for (const std::string& output :
       {std::string("fatal error: cannot open the configuration\n"),
        std::string("panic: this is not Go\n"), broken_pipe,
        std::string(
            "WARN closing\njava.io.IOException: gone\n\tat kv.Net.read(Net.java:3)\nExiting\n"),
        std::string("Node.js v20.1.0\n"),
        std::string("bad query:\nSELEC 1\n^\nsyntax\n\tat kv.Sql.run(Sql.java:3)\nExiting\n"),
        std::string("Health Check failed: no leader\n")}) {
    EXPECT_EQ(ExitedProcess(output).exit("exit 1").cause, ExitCause::unexplained) << output;
  }
  ExitedProcess long_ago(python_uncaught("KeyError: 5"));
  EXPECT_EQ(long_ago.exit("exit 1", {}, seconds(20)).cause, ExitCause::unexplained);
  EXPECT_EQ(long_ago.tracebacks.distinct.size(), 1U);
  EXPECT_EQ(ExitedProcess("").exit("it took too long").cause, ExitCause::unexplained);
  EXPECT_EQ(ExitedProcess("").exit("signal 15 (SIGTERM)").cause, ExitCause::unexplained);
}

TEST(ExitCause, a_crash_is_named_after_the_error_that_ended_the_process) {
  const std::string in_thread = "Exception in thread \"pool-1\" kv.Early\n\tat kv.A.f(A.java:1)\n";
  struct Case {
    std::string first, second, how, message;
  };
  const Case cases[] = {
      {python_uncaught("KeyError: 5"), python_uncaught("Gap"), "exit 1", "Gap"},
      {python_uncaught("KeyError: 5"), "", "signal 11", "SIGSEGV (segmentation fault)"},
      {in_thread, java_uncaught("kv.Late"), "exit 1", "kv.Late"},
      {"thread 'a' panicked at a.rs:1:1:\nearly\n", "thread 'main' panicked at b.rs:1:1:\nlate\n",
       "exit 101", "panicked at b.rs:1:1: late"},
      {"kv: Assertion `a' failed.\n", python_uncaught("Child"), "exit 1",
       "kv: Assertion `a' failed."}};
  for (const Case& one : cases) {
    ExitedProcess process(one.first);
    process.print(one.second, seconds(2));
    EXPECT_EQ(process.exit(one.how, {}, seconds(2)).crash.value_or(Crash()).message, one.message);
  }
  ExitedProcess at_once(python_uncaught("KeyError: 5") + python_uncaught("Gap"));
  EXPECT_EQ(at_once.exit("exit 1").crash.value_or(Crash()).message, "Gap");
  EXPECT_EQ(at_once.tracebacks.distinct.at(0).message, "KeyError: 5");

  ExitedProcess after_disk_error(python_uncaught("OSError: Input/output error") + "a\nb\nc\n");
  after_disk_error.print(python_uncaught("RuntimeError: the writer has died"), seconds(2));
  EXPECT_EQ(after_disk_error.exit("exit 1", during_disk_fault, seconds(2)).cause,
            ExitCause::disk_fault);
}

TEST(ExitCause, a_service_may_fail_to_start_but_not_by_a_bug) {
  const auto is_excused = [](const std::string& output, bool is_disturbed) {
    const FaultExposure faults{.is_starting = true, .is_connecting = is_disturbed};
    return ExitedProcess(output).exit("exit 1", faults).cause == ExitCause::unexplained;
  };
  EXPECT_TRUE(is_excused(node_uncaught("TypeError: fetch failed"), true));
  EXPECT_TRUE(is_excused(python_uncaught("pymongo.errors.DuplicateKeyError: leader"), true));
  EXPECT_TRUE(is_excused(python_uncaught("ValueError: empty reply"), true));
  EXPECT_TRUE(is_excused(python_uncaught("LockError: held by another worker"), false));
  EXPECT_FALSE(is_excused(python_uncaught("ValueError: 70,00"), false));
  EXPECT_FALSE(is_excused(node_uncaught("TypeError: x is not a function"), true));
}

TEST(ExitCause, an_excused_exception_is_named_and_is_in_doubt_unless_it_suggests_an_outage) {
  const FaultExposure faults{.is_starting = true, .is_connecting = true};
  ExitedProcess poisoned(python_uncaught("ValueError: 12.50"));
  EXPECT_TRUE(poisoned.exit("exit 1", faults).may_be_bug);
  EXPECT_EQ(poisoned.tracebacks.distinct.at(0).message, "ValueError: 12.50");
  for (const char* error : {"BusyLoadingError: Redis is loading", "EOFError: no data",
                            "JSONDecodeError: Expecting value: line 1 column 1 (char 0)"}) {
    EXPECT_FALSE(ExitedProcess(python_uncaught(error)).exit("exit 1", faults).may_be_bug) << error;
  }
}

TEST(ExitCause, a_disk_that_no_fault_has_filled_is_the_hosts) {
  const std::string full = python_uncaught("OSError: [Errno 28] No space left on device");
  EXPECT_EQ(ExitedProcess(full).exit("exit 1", {.uses_host_disk = true}).cause,
            ExitCause::host_disk_full);
  EXPECT_EQ(ExitedProcess("").exit("signal 7", {.is_host_disk_full = true}).cause,
            ExitCause::host_disk_full);
  EXPECT_EQ(ExitedProcess("").exit("signal 7", {.uses_host_disk = true}).cause, ExitCause::crash);
}

TEST(ExitCause, errors_that_are_logged_while_it_stops_for_a_disk_error_are_no_crash) {
  const std::string full =
      "ERROR exiting\njava.io.FileNotFoundException: snapshot (No space left on device)\n"
      "\tat Store.save(Store.java:12)\n";
  const std::string closed =
      "WARN closing\njava.io.IOException: server not running\n\tat Session.read(Session.java:5)\n";
  const auto cause = [](const std::string& output) {
    return ExitedProcess(output).exit("exit 10", during_disk_fault).cause;
  };
  EXPECT_EQ(cause(full + closed), ExitCause::disk_fault);
  EXPECT_EQ(cause(closed), ExitCause::crash);
}

TEST(ExitCause, a_kill_from_outside_is_not_a_crash) {
  for (const char* how : {"signal 9 (SIGKILL)", "exit 137", "signal 9 (SIGKILL), out of memory"}) {
    EXPECT_EQ(ExitedProcess(go_panic("x")).exit(how).cause, ExitCause::killed) << how;
  }
}

TEST(ExitCause, a_process_may_stop_because_of_a_failing_disk_but_not_by_a_bug) {
  const auto cause = [](const std::string& output, const char* how) {
    return ExitedProcess(output).exit(how, during_disk_fault).cause;
  };
  const std::string disk_full = python_uncaught("OSError: [Errno 28] No space left on device");
  EXPECT_EQ(cause("cannot write the log\n", "exit 1"), ExitCause::disk_fault);
  EXPECT_EQ(cause(disk_full, "exit 1"), ExitCause::disk_fault);
  EXPECT_EQ(cause("error: input/output error\n" + go_panic("cannot commit"), "exit 2"),
            ExitCause::disk_fault);
  EXPECT_EQ(cause("", "signal 7 (SIGBUS)"), ExitCause::disk_fault);

  EXPECT_EQ(ExitedProcess(disk_full).exit("exit 1").cause, ExitCause::crash);
  EXPECT_EQ(cause(go_panic("log not found"), "exit 2"), ExitCause::crash);
  EXPECT_EQ(cause("no space left\n" + go_panic("runtime error: index out of range"), "exit 2"),
            ExitCause::crash);
}

TEST(ExitCause, any_error_but_a_bug_may_stop_a_process_while_its_disk_fails) {
  const std::string malformed =
      python_uncaught("sqlite3.DatabaseError: database disk image is malformed");
  const FaultExposure failing{.disk_failed = true, .is_disk_failing = true};
  EXPECT_EQ(ExitedProcess(malformed).exit("exit 1", failing).cause, ExitCause::disk_fault);
  EXPECT_EQ(ExitedProcess(malformed).exit("exit 1", {.disk_failed = true}).cause, ExitCause::crash);
  EXPECT_EQ(ExitedProcess(python_uncaught("KeyError: 3")).exit("exit 1", failing).cause,
            ExitCause::crash);
}

TEST(ExitCause, stopping_on_a_disk_error_is_the_same_in_every_language) {
  const std::string rust_panic =
      "thread 'main' panicked at src/log.rs:4:9:\ncalled `Result::unwrap()` on an `Err` value: Os "
      "{ code: 5, message: \"Input/output error\" }\n";
  const std::pair<std::string, std::string> stops[] = {
      {"fsync: Input/output error\n", "signal 6"},
      {"fsync: Input/output error\n./kv(+0x12)[0x5512]\n./kv(+0x34)[0x5534]\n"
       "libc.so.6(+0x27)[0x7f27]\n./kv(+0x56)[0x5556]\n",
       "signal 6"},
      {"Uncaught Error: EIO: i/o error, write\n\nFROM\nput (/kv.js:10:18)\nend (/kv.js:35:1)\n"
       "IncomingMessage.emit (node:events:524:28)\n",
       "signal 5"},
      {"fsync: Input/output error\nfaultrig: fatal signal 6\nfaultrig: at f+0x1 (kv)\n",
       "signal 6"},
      {cpp_uncaught("std::system_error", "fsync: Input/output error"), "signal 6"},
      {cpp_uncaught("std::__ios_failure", "basic_ios::clear: iostream error"), "signal 6"},
      {rust_panic, "exit 101"},
      {rust_panic, "signal 6"},
      {go_panic("sync log: input/output error"), "signal 6"},
      {java_uncaught("java.io.SyncFailedException: sync failed"), "exit 1"},
      {java_uncaught("kv.Failed") + "Caused by: java.io.SyncFailedException: sync failed\n",
       "exit 1"},
      {node_uncaught("Error: cannot commit", repeated("  a: 1,\n", 50) + "  code: 'EIO'\n"),
       "exit 1"},
      {"kv.rb:4:in `fsync': Input/output error @ rb_io_fsync (Errno::EIO)\n", "exit 1"},
      {"escript: exception error: no match of right hand side value {error,eio}\n", "exit 127"}};
  for (const auto& [output, how] : stops) {
    EXPECT_EQ(ExitedProcess(output).exit(how, during_disk_fault).cause, ExitCause::disk_fault)
        << output;
    EXPECT_EQ(ExitedProcess(output).exit(how).cause, ExitCause::crash) << output;
  }
  const std::pair<std::string, std::string> bugs[] = {
      {"", "signal 11"},
      {"", "signal 13"},
      {"a\nb\nc\n", "signal 6"},
      {"kv: log.c:6: f: Assertion `written == size' failed.\n", "signal 6"},
      {"TRAP: failed Assert(\"ok\"), File: \"xlog.c\", Line: 3\n", "signal 6"},
      {"free(): invalid pointer\n", "signal 6"},
      {cpp_uncaught("std::out_of_range", "map::at"), "signal 6"},
      {java_uncaught("java.lang.NullPointerException"), "exit 1"},
      {"kv.rb:4:in `f': undefined method `size' for nil (NoMethodError)\n", "exit 1"}};
  for (const auto& [output, how] : bugs) {
    ExitedProcess process("fsync: Input/output error\n" + output);
    EXPECT_EQ(process.exit(how, during_disk_fault).cause, ExitCause::crash) << output << how;
  }
}

TEST(ExitCause, an_exception_of_cpp_is_excused_like_any_other_although_it_aborts) {
  const auto cause = [](const std::string& what, FaultExposure faults) {
    return ExitedProcess(cpp_uncaught("std::runtime_error", what)).exit("signal 6", faults).cause;
  };
  EXPECT_EQ(cause("bad checksum", after_bit_flips), ExitCause::corruption);
  EXPECT_EQ(cause("not a member", after_removal), ExitCause::removed);
  EXPECT_EQ(cause("bind: Address already in use", {}), ExitCause::port_in_use);
  EXPECT_EQ(cause("gap in the log", during_disk_fault), ExitCause::crash);
  EXPECT_EQ(ExitedProcess("").exit("signal 6", after_bit_flips).cause, ExitCause::crash);
}

TEST(ExitCause, a_process_may_refuse_corrupt_data_or_stop_after_its_removal) {
  EXPECT_EQ(ExitedProcess(go_panic("bad checksum")).exit("exit 2", after_bit_flips).cause,
            ExitCause::corruption);
  EXPECT_EQ(ExitedProcess("removed\n").exit("exit 0", after_removal).cause, ExitCause::removed);
  EXPECT_EQ(ExitedProcess("").exit("signal 11", after_removal).cause, ExitCause::crash);
  EXPECT_EQ(ExitedProcess(python_uncaught("OSError: [Errno 98] Address already in use"))
                .exit("exit 1")
                .cause,
            ExitCause::port_in_use);
}

TEST(ExitCause, a_port_that_was_in_use_earlier_does_not_excuse_a_crash) {
  ExitedProcess process("metrics are off: Address already in use\n");
  process.print(python_uncaught("KeyError: 5"), seconds(2));
  EXPECT_EQ(process.exit("exit 1", {}, seconds(2)).cause, ExitCause::crash);
}

TEST(ExitCause, an_exception_that_python_ignored_or_a_logger_printed_did_not_end_the_process) {
  const auto is_crash = [](const std::string& before, const std::string& how) {
    return ExitedProcess(before + python_uncaught("KeyError: 5")).exit(how).crash.has_value();
  };
  EXPECT_FALSE(is_crash("Exception ignored in: <function Pool.__del__ at 0x7f00>\n", "exit 1"));
  EXPECT_FALSE(is_crash("ERROR:root:the job failed\n", "exit 0"));
  EXPECT_TRUE(is_crash("ERROR:root:the job failed\n", "exit 1"));
  EXPECT_TRUE(is_crash("", "exit 0")) << "a wrapper may hide the status";
}

TEST(ExitCause, the_manifest_allows_exits_by_status_or_pattern) {
  ExitedProcess by_status("");
  by_status.policy.allowed_statuses = {134};
  EXPECT_EQ(by_status.exit("signal 6 (SIGABRT)").cause, ExitCause::allowed);
  EXPECT_EQ(by_status.exit("signal 11 (SIGSEGV)").cause, ExitCause::crash);

  ExitedProcess by_pattern("lost the quorum, giving up\n");
  by_pattern.policy.allowed_patterns = {"lost the quorum"};
  EXPECT_EQ(by_pattern.exit("signal 6").cause, ExitCause::allowed);
  EXPECT_EQ(by_pattern.exit("signal 6", {}, seconds(20)).cause, ExitCause::crash);
  ExitedProcess slow_to_abort("# Guru Meditation: unable to write to disk\n");
  slow_to_abort.policy.allowed_patterns = {"unable to write"};
  EXPECT_EQ(slow_to_abort.exit("signal 6", {}, seconds(20)).cause, ExitCause::allowed);
}

TEST(ExitCause, tracebacks_of_a_running_process_are_counted_by_identity) {
  ExitedProcess process("");
  for (int i = 1; i <= 100; ++i) process.print(broken_pipe, seconds(i));
  process.log.flush();
  ASSERT_EQ(process.tracebacks.distinct.size(), 1U);
  EXPECT_EQ(process.tracebacks.distinct[0].count, 100);
  EXPECT_EQ(process.tracebacks.distinct[0].at, seconds(1));
}

TEST(ExitCause, a_warning_about_an_assertion_does_not_explain_a_clean_exit) {
  EXPECT_FALSE(ExitedProcess("WARN SAML Assertion failed validation\n").exit("exit 0").crash);
  EXPECT_TRUE(ExitedProcess("Assertion failed: n > 0 (kv.c: put: 9)\n").exit("exit 0").crash);
  EXPECT_TRUE(ExitedProcess("Assertion failed at kv.c:9\n").exit("exit 1").crash);
}

TEST(ExitCause, binary_output_stays_text) {
  ExitedProcess process("Assertion failed: \x1b[2J\a\xff" + std::string(100'000, 'x') + "\n");
  const std::string message = process.exit("signal 6").crash.value_or(Crash()).message;
  EXPECT_TRUE(message.starts_with("Assertion failed: \\u0007\\xff")) << message;
  EXPECT_LT(message.size(), 600U);
}

TEST(CrashIdentity, keeps_words_and_drops_numbers) {
  EXPECT_EQ(crash_identity("n3: bad index -12 at 0xc000a1 of 8e9e05c5-dead-4a"),
            "n#: bad index # at # of #-#-#");
  EXPECT_NE(crash_identity("log.c:5: `a > 0' failed"), crash_identity("log.c:5: `b > 0' failed"));
}

RC_GTEST_PROP(CrashIdentity, does_not_depend_on_numbers,
              (std::int64_t number, std::uint64_t address)) {
  std::ostringstream message;
  message << "panic: index " << number << " at 0x" << std::hex << address << " is out of range";
  RC_ASSERT(crash_identity(message.str()) == "panic: index # at # is out of range");
}

TEST(CrashList, is_bounded_and_survives_being_stored) {
  CrashList list;
  for (char letter = 'a'; letter <= 'z'; ++letter) {
    for (const char* node : {"n1", "n2"})
      list.add({{letter}, "m", {"f"}, {"l"}, "SIGABRT", node, {}});
  }
  EXPECT_EQ(list.distinct.size(), CrashList::max_distinct);
  EXPECT_EQ(list.omitted, 12);
  EXPECT_EQ(list.distinct[0].nodes, (std::vector<std::string>{"n1", "n2"}));
  const RunRecord read = run_record_from(Value::map({{"tracebacks", to_value(list)}}));
  EXPECT_EQ(to_value(read.tracebacks), to_value(list));
}

}  // namespace
}  // namespace faultrig
