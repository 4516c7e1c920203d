// Clients that are programs of the user's own: each logical client one process on its client
// machine, requests as lines on its standard input, answers as lines on its standard output. The
// lines are those that nodes get and send over TCP.
//
// A program that ends, prints what is no answer or lets five requests in a row time out is ended,
// and started anew for the next request, which gets ten seconds more. What it prints on standard
// error goes to `log`. Where the programs of a run end again and again and none has ever answered,
// the run ends with what they said.
#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "live/clients/client_settings.hpp"

namespace faultrig::live {

struct ClientProgram {
  // With {node}, {nodes}, {address}, {port}, {peers}, {run}, {timeout_ms}, their forms and the
  // names of `values`.
  std::vector<std::string> command;
  std::filesystem::path log;                       // empty: our own standard error
  std::map<std::string, std::string> values = {};  // {manifest} and the like
  std::vector<std::string> nodes = {};             // of the run
  // For so long programs may end before any has answered: a cluster may still look for its leader.
  std::chrono::milliseconds startup_timeout{3'000};
};

ClientMaker command_client(const ClientSettings& settings, const ClientProgram& program);

}  // namespace faultrig::live
