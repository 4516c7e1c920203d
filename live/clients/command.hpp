// Clients that are the user's own programs. Each logical client is one process on its client host,
// which reads requests from standard input and writes responses to standard output. They are the
// same JSON lines that nodes exchange over TCP.
//
// If a program exits, prints an invalid response or lets five requests in a row time out, it is
// restarted for the next request, which gets ten extra seconds. Its standard error goes to `log`.
// If the programs keep exiting and none has ever responded, the run stops and shows their output.
#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "live/clients/client_settings.hpp"

namespace faultrig::live {

struct ClientProgram {
  // May contain {node}, {nodes}, {address}, {port}, {peers}, {run}, {timeout_ms}, their variants,
  // and the placeholders in `values`.
  std::vector<std::string> command;
  std::filesystem::path log;                       // empty: our own standard error
  std::map<std::string, std::string> values = {};  // {manifest} and the like
  std::vector<std::string> nodes = {};             // the names of the run's nodes
  // How long exits are tolerated before the first response, since the cluster may be electing a
  // leader.
  std::chrono::milliseconds startup_timeout{3'000};
};

// Returns a factory of clients that each run the user's program as a child process, and exchange
// JSON lines with it.
ClientMaker command_client(const ClientSettings& settings, const ClientProgram& program);

}  // namespace faultrig::live
