// Runs any Node as a real process: sockets with reconnect and back-off, timers, files with fsync, a
// log on standard error, trace lines in a file. One thread, one event loop.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "harness/node/node.hpp"

namespace faultrig::host {

struct HostOptions {
  NodeName self;
  // Every member, self included: name -> "address:port".
  std::map<NodeName, std::string> peers;
  std::string data_folder;  // created if missing
  std::string trace_file;   // empty: no trace
  std::uint64_t seed = 0;
  bool stores_text = false;  // the node's files have no checksums that would reveal lost sectors
};

// Runs the node until SIGTERM and returns 0, or prints a fatal error and returns 1. A failed write
// or fsync ends the process at once, since the node can no longer guarantee durability.
int run_host(std::unique_ptr<Node> node, const HostOptions& options);

}  // namespace faultrig::host
