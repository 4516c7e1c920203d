#include "live/host/child_command.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <boost/asio/connect_pipe.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/readable_pipe.hpp>
#include <boost/asio/writable_pipe.hpp>
#include <boost/process/v2/process.hpp>
#include <boost/process/v2/stdio.hpp>
#include <cerrno>

#include "harness/errors.hpp"
#include "live/node_commands.hpp"
#include "live/spawn/posix.hpp"

namespace faultrig::live {

ChildResult run_child_process(const std::vector<std::string>& command, ChildOutput capture) {
  namespace asio = boost::asio;
  namespace process = boost::process::v2;
  const std::string program = find_program(command.front());
  if (program.empty()) throw EnvironmentError("cannot run", command.front(), ENOENT);
  asio::io_context loop;
  asio::readable_pipe output(loop);
  asio::writable_pipe sink(loop);
  if (capture != ChildOutput::nothing) asio::connect_pipe(output, sink);
  const int to_pipe = sink.native_handle();
  boost::system::error_code error;
  // The overload that takes the loop itself throws in Boost 1.81, in spite of the error code.
  auto child = process::default_process_launcher()(
      loop.get_executor(), error, process::filesystem::path(program),
      std::vector<std::string>(command.begin() + 1, command.end()),
      capture == ChildOutput::nothing  ? process::process_stdio{}
      : capture == ChildOutput::output ? process::process_stdio{nullptr, to_pipe, nullptr}
                                       : process::process_stdio{nullptr, to_pipe, to_pipe});
  if (error) throw EnvironmentError("cannot run", command.front(), error.value());
  ChildResult result;
  error = sink.close(error);
  asio::read(output, asio::dynamic_buffer(result.output), error);
  child.wait();
  const int status = child.native_exit_code();
  result.exit_code = shell_exit_code(status);
  return result;
}

}  // namespace faultrig::live
