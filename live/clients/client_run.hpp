// What all clients of one run share with each other and with the runner.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/client.hpp"
#include "harness/errors.hpp"
#include "harness/transcript.hpp"
#include "live/clients/secrets.hpp"

namespace faultrig::live {

// Collects what the clients send for the operations in flight (harness/transcript.hpp).

class Transcriber {
 public:
  // A client that has timed out may still write to its own, which nobody reads any more.
  using Requests = std::shared_ptr<std::vector<SentRequest>>;

  // Nothing is collected until there is a clock.
  void set_clock(std::function<Time()> now) { now_ = std::move(now); }
  bool is_on() const { return now_ != nullptr; }
  Time now() const { return is_on() ? now_() : Time(); }

  void begin(int worker, ProcessId process);
  // The requests of the worker's current operation; never null.
  Requests requests_of(int worker) const;
  // For clients that write to a Wire. Binary data is left out.
  void note_written(int worker, std::string_view bytes, const Secrets& secrets);
  void note_read(int worker, std::string_view bytes);
  // Ends the operation of that process. The texts are single lines without HTTP headers.
  std::vector<SentRequest> finish(ProcessId process, const Secrets& secrets);

  SqlSetup sql;

 private:
  std::function<Time()> now_;
  std::map<int, Requests> by_worker_;
  std::map<ProcessId, Requests> by_process_;
};

struct SqlAccess;

struct ClientRun {
  // Whether a rejected handshake or login would now be the fault of the configuration, as it is
  // before the first fault. Empty: never.
  std::function<bool()> is_setup_suspect;
  // Is told every HTTP request and response as it is on the wire, secrets included. May be empty.
  std::function<void(bool is_request, std::string_view bytes)> on_http;
  // How often a node has been stopped or started so far. Empty: never.
  std::function<int(const std::string& node)> restarts_of;
  std::set<std::string> unasked;  // nodes that get no requests
  Secrets secrets;
  Transcriber transcriber;
  std::weak_ptr<const SqlAccess> sql;  // alive while the run has SQL clients
  // MariaDB's innodb_snapshot_isolation at the last login; nothing if the server does not have it.
  std::optional<bool> has_snapshot_isolation;
  bool has_response = false;  // some server has sent some client a byte of its protocol
  std::string likely_cause;   // if none ever does; may be empty

  bool suspects_setup() const { return is_setup_suspect && is_setup_suspect(); }

  // Stops the run with an EnvironmentError if the configuration is to blame. Otherwise it returns,
  // and the request fails like any other.
  void note_rejection(const std::string& action, const std::string& node, const std::string& cause,
                      const std::string& hint) const {
    if (!suspects_setup()) return;
    throw EnvironmentError(action, node + ": " + printable(secrets.masked(cause), 400), 0, hint);
  }
  void note_failed_login(const std::string& node, const std::string& cause,
                         const std::string& keys = "`client.user` and `client.password`") const {
    note_rejection("cannot log in to", node, cause, "check " + keys);
  }
};

inline constexpr const char* how_to_enable_tls =
    "set `client.ca_file` to the CA that signed its certificate, or `client.tls = true` if this "
    "host trusts that CA";

}  // namespace faultrig::live
