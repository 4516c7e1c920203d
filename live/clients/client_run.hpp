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
#include "live/clients/listed_rows.hpp"
#include "live/clients/secrets.hpp"

namespace faultrig::live {

// Collects what the clients send for the operations in flight (harness/transcript.hpp).
class Transcriber {
 public:
  // Shared, because a client that has timed out may still append to a list that nobody reads.
  using Requests = std::shared_ptr<std::vector<SentRequest>>;

  // Turns recording on, with `now` as the source of timestamps.
  void set_clock(std::function<Time()> now) { now_ = std::move(now); }
  bool is_on() const { return now_ != nullptr; }
  Time now() const { return is_on() ? now_() : Time(); }

  // Starts an empty list of requests for the operation that `process` invokes on `worker`.
  void begin(int worker, ProcessId process);
  // The requests of the worker's current operation; never null.
  Requests requests_of(int worker) const;
  // Records bytes that the worker sent as a new request, shortened and with secrets masked. Binary
  // requests are left out.
  void note_written(int worker, std::string_view bytes, const Secrets& secrets);
  // Appends received bytes to the response of the worker's last recorded request, and stamps it
  // with the current time.
  void note_read(int worker, std::string_view bytes);
  // Ends that process's operation and returns its requests, as single lines without HTTP headers.
  std::vector<SentRequest> finish(ProcessId process, const Secrets& secrets);

  SqlSetup sql;

 private:
  std::function<Time()> now_;
  std::map<int, Requests> by_worker_;
  std::map<ProcessId, Requests> by_process_;
};

struct SqlAccess;

// The state that all clients of one run share.
struct ClientRun {
  // Returns whether a rejected handshake or login would now be a configuration error, as it is
  // before the first fault. If empty, it never is.
  std::function<bool()> is_setup_suspect;
  // Receives the bytes of every HTTP request and response, including secrets. May be empty.
  std::function<void(bool is_request, std::string_view bytes)> on_http;
  // How often a node has been stopped or started so far. Empty: never.
  std::function<int(const std::string& node)> restarts_of;
  std::set<std::string> unasked;  // nodes that get no requests
  Secrets secrets;
  Transcriber transcriber;
  std::weak_ptr<const SqlAccess> sql;  // alive while the run has SQL clients
  // MariaDB's innodb_snapshot_isolation at the last login; nothing if the server does not have it.
  std::optional<bool> has_snapshot_isolation;
  bool has_response = false;         // some server has sent some client a byte of its protocol
  std::string likely_cause;          // a hint to print if no server ever responds; may be empty
  int closes_after_handshake = 0;    // before that, by servers that had asked for a certificate
  bool has_read_empty_list = false;  // some server has sent `[]`
  Value::List failed_elements;       // those of the latest list whose only row has failed
  std::size_t max_page_rows = 0;     // the most rows that one response has listed
  RowCounts row_counts;              // of the latest list
  std::optional<bool> is_keyed_by_element;  // see listed_rows.hpp; known once a list has some rows
  std::vector<MarkedRow> marked_rows;       // those that were left out of the latest list
  std::vector<std::string> last_list;       // the bodies of the latest list's pages
  std::string reused_etag;  // describes the first one that reads showed with two values of a key

  // Returns whether a rejected handshake or login would now count as a configuration error, as it
  // does before the first fault.
  bool suspects_setup() const { return is_setup_suspect && is_setup_suspect(); }

  // Reports a rejected handshake or login. Throws EnvironmentError, which stops the run, if the
  // configuration is to blame. Otherwise it returns, and the request fails like any other.
  void note_rejection(const std::string& action, const std::string& node, const std::string& cause,
                      const std::string& hint) const {
    if (!suspects_setup()) return;
    throw EnvironmentError(action, node + ": " + printable(secrets.masked(cause), 400), 0, hint);
  }
  // Throws EnvironmentError, with a hint to check `keys`, if a rejected login now counts as a
  // configuration error. Otherwise it does nothing.
  void note_failed_login(const std::string& node, const std::string& cause,
                         const std::string& keys = "`client.user` and `client.password`") const {
    note_rejection("cannot log in to", node, cause, "check " + keys);
  }
};

inline constexpr const char* how_to_enable_tls =
    "set `client.ca_file` to the CA that signed its certificate, or `client.tls = true` if this "
    "host trusts that CA";

}  // namespace faultrig::live
