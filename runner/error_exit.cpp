#include "runner/error_exit.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <cstring>

#include "checkers/history/history.hpp"
#include "checkers/history/shown_text.hpp"
#include "harness/errors.hpp"
#include "runner/memory_limit.hpp"
#include "runner/output.hpp"

namespace faultrig {

ExitCode report_errors(const std::function<void()>& step) {
  const auto fail = [](const char* what, ExitCode code) {
    std::fflush(stdout);
    fmt::print(stderr, "faultrig: {}\n", visible(what));  // it may quote a file or a node
    return code;
  };
  try {
    step();
    return ExitCode::valid;
  } catch (const UsageError& error) {
    return fail(error.what(), ExitCode::usage);
  } catch (const HistoryError& error) {
    return fail(error.what(), ExitCode::usage);
  } catch (const EnvironmentError& error) {
    return fail(error.what(), ExitCode::environment);
  } catch (const std::bad_alloc&) {
    return fail(words_of_no_memory().c_str(), ExitCode::environment);
  } catch (const std::exception& error) {
    return fail(
        fmt::format("internal error: {}; please report it along with the command that you ran",
                    error.what())
            .c_str(),
        ExitCode::internal);
  }
}

int with_exit_codes(const std::function<ExitCode()>& body) {
  ExitCode code = ExitCode::valid;
  const ExitCode failure = report_errors([&] { code = body(); });
  if (failure != ExitCode::valid) return static_cast<int>(failure);
  const int error = lost_output();
  if (error == 0) return static_cast<int>(code);
  // A verdict that nobody could read is no verdict; but an anomaly still wins.
  fmt::print(stderr, "faultrig: cannot write to standard output, so the output is incomplete: {}\n",
             std::strerror(error));
  return static_cast<int>(worse(code, ExitCode::environment));
}

}  // namespace faultrig
