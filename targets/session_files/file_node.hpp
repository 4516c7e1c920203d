// Files that are cached whole and written back when they are closed. A session works on a private
// copy, so nobody else sees its writes until it closes. Close-to-open is all that is promised: who
// opens a file sees every close that was done before. If two sessions overlap, the last to close
// wins.
//
// The first node is the server. An open asks it whether the cached version is still the latest, and
// gets the content only if it is not. Messages are not sent again: the client gets an error.
//
// Source: Howard et al., "Scale and Performance in a Distributed File System" (1988); the check at
// each open: RFC 7530 (NFS version 4), section 10.3.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/handed_on.hpp"
#include "targets/kit/write_ahead_node.hpp"
#include "targets/session_files/bugs.hpp"
#include "targets/session_files/options.hpp"

namespace faultrig::session_files {

struct Copy {
  std::int64_t version = 0;  // 0: the empty file that nobody has written
  std::string content;
  static constexpr auto fields =
      std::tuple(field("content", &Copy::content), field("version", &Copy::version));
};

struct Check {
  static constexpr std::string_view type = "check";
  std::int64_t number = 0;
  std::string file;
  std::int64_t version = 0;  // that is cached
  static constexpr auto fields =
      std::tuple(field("file", &Check::file), field("number", &Check::number),
                 field("version", &Check::version));
};
struct Checked {
  static constexpr std::string_view type = "checked";
  std::int64_t number = 0;
  std::optional<Copy> newer;
  static constexpr auto fields =
      std::tuple(field("newer", &Checked::newer), field("number", &Checked::number));
};
struct Flush {  // also its record, with the version that the server has given it
  static constexpr std::string_view type = "flush";
  std::int64_t number = 0;
  std::string file;
  Copy copy;
  static constexpr auto fields = std::tuple(
      field("copy", &Flush::copy), field("file", &Flush::file), field("number", &Flush::number));
};
struct Flushed {
  static constexpr std::string_view type = "flushed";
  std::int64_t number = 0;
  std::int64_t version = 0;
  static constexpr auto fields =
      std::tuple(field("number", &Flushed::number), field("version", &Flushed::version));
};
using PeerMessage = std::variant<Check, Checked, Flush, Flushed>;
using Record = std::variant<Flush>;

class FileNode final : public WriteAheadNode<FileNode, PeerMessage, Record> {
 public:
  explicit FileNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override { return std::to_string(sessions_.size()) + " open files"; }

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  struct Session {
    std::string file;
    Copy copy;
    bool is_dirty = false;
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void open(const Message& request, const std::string& file);
  void close(const Message& request, const Session& session);
  void handle(Place from, const Checked& checked);
  void handle(Place from, const Flushed& flushed);
  void remember(const Session& session);

  // As the server.
  void handle(Place from, const Check& check);
  void handle(Place from, const Flush& flush);
  void apply(const Flush& flush);

  Config config_;
  BugSet bugs_;
  WaitingClients clients_;
  std::map<std::int64_t, Session> waiting_;   // for the server, by the number of the client
  std::map<std::int64_t, Session> sessions_;  // by handle
  std::map<std::string, Copy> cache_;
  std::map<std::string, Copy> files_;
  std::set<std::int64_t> flushes_;  // that were done
};

}  // namespace faultrig::session_files
