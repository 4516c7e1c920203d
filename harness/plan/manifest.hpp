// A target's manifest (target.toml): how to run one node of a system under test, and what the
// system guarantees. Bundled systems and users' systems have the same format.
//
// Its keys are declared in harness/plan/keys/manifest_keys.cpp.
//
// Commands and environment variables may contain these placeholders:
// - {bin}, {manifest}, {packages}: the folders of faultrig's programs, of the manifest, and of the
//   unpacked packages
// - {node}, {id}, {address}, {port}: this node's name, number, address and port
// - {data}, {trace}: its private folder and its trace file
// - {seed}, {workload}, {bugs}: the seed, the workload, and its planted bugs, separated by commas
// - {nodes}, {peers}: all nodes, as NAME or as NAME=ADDRESS:PORT, separated by commas
// - {peers:FORM}, {others:FORM}: all nodes, or all but this one, in a format that uses NAME,
//   ADDRESS and ID. Commas separate them, unless the format ends in a space or a newline.
// - {address:n1}: the address of another node
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/failure_policy.hpp"
#include "harness/plan/options.hpp"

namespace faultrig {

// A deliberate bug that a plan can enable in the target.
struct PlantedBug {
  std::string name;     // "raft-double-vote"
  std::string summary;  // what the code does wrong, one sentence
  std::string breaks;   // the guarantee: "election safety"
  std::string shows;    // the anomaly that reveals it; may be empty
  std::string source;   // paper or thread
  std::string teaches;  // the correct rule and its reason, shown as a hint; may be empty
  // True if the bug makes a node Byzantine. Clients then use the other nodes, if there are any,
  // because the system guarantees nothing about a Byzantine node's replies.
  bool lies = false;
};

// A deadline that the system guarantees: either `fixed`, or `within` times the value of the option
// named `unit`, which is in milliseconds. There is no deadline if neither is given.
struct TimePromise {
  std::string unit;
  std::int64_t within = 0;
  std::chrono::milliseconds fixed{};
};

// How to build a node's container. If all fields are empty, it contains only the node's program.
struct ContainerRecipe {
  std::string image;                 // an image that the container engine already has
  std::string dockerfile;            // relative to the manifest's folder, or absolute
  std::vector<std::string> command;  // overrides the node's command, unless empty
};

// A file that is written for each node before it first starts.
struct NodeFile {
  std::string path, text;  // with placeholders
};
// One of several programs that make up a node.
struct NodeCommand {
  std::string name;
  std::vector<std::string> command;
};

// An administrative call, such as adding a member: either a command that runs on the node's host,
// or a request. A membership request goes to one of the other nodes.
struct MemberOrder {
  std::vector<std::string> command;  // with placeholders
  Value request;                     // nil if `command` is used; strings may have placeholders

  // Returns whether the manifest specifies a command or a request for this call.
  bool is_given() const { return !command.empty() || !request.is_nil(); }
};
// How to add and remove nodes. Each call is retried until the system accepts it.
struct Membership {
  MemberOrder add, remove;
  bool keeps_data = false;    // a node rejoins with its old data, rather than as a new, empty node
  bool starts_first = false;  // a joining node may run before `add` has succeeded
  // Returns whether the manifest says both how to add a node and how to remove one.
  bool is_given() const { return add.is_given() && remove.is_given(); }
};

// How to read a node's term, its vote and the hash of its state. Each source may be empty.
struct StatusSources {
  std::string term_log, vote_log, state_log;  // regular expressions
  MemberOrder query;                          // is run on each node several times a second
  bool infers_terms = true;  // without `term_log`, read terms from lines like `leader_log`'s
};

// What an operator may do to a running node: a command or a request, like a membership change.
struct ManifestAction {
  std::string name;
  bool is_for_leader = false;
  MemberOrder order;
};

// The values that a run may draw for an option: one of `choices`, or else an integer in the range.
struct VariedOption {
  std::string name;
  std::vector<Value> choices;
  std::int64_t min = 0, max = 0;
};

// Programs that may come from PATH, from the manifest's packages or from conda-forge.
struct ProgramSources {
  std::vector<std::string> names;    // "redis-server|valkey-server" accepts either
  std::vector<std::string> conda;    // packages of conda-forge that have them
  std::vector<std::string> version;  // a command that prints the version of the system
  std::string tested_version;        // what it printed; filled in when the plan is resolved
};

// A query that must return no rows.
struct SqlInvariant {
  std::string name, sql;
  std::string service;       // the database
  bool is_eventual = false;  // it must hold only some time after healing
  SourcePlace place;
};

// Consistency models that hold only if each of these options has one of its listed values.
struct ConditionalGuarantee {
  std::map<std::string, Value::List> when;
  std::vector<std::string> models;
  SourcePlace place;  // where `models` is written
};

struct Service;

struct TargetManifest {
  std::string file;
  std::string name;
  std::string summary;
  std::vector<std::string> workloads;  // the first is the default
  std::vector<std::string> promises;   // the consistency models and other guarantees that it claims
  std::vector<ConditionalGuarantee> guarantees;
  std::vector<std::string> lacks;    // unsupported operations, which clients do not send
  std::vector<std::string> command;  // program and arguments, with placeholders
  std::map<std::string, std::string> environment;
  // The working directory of a service's commands, with placeholders. If empty, the data folder.
  std::string directory;
  std::vector<NodeCommand> processes;  // if there are several; `command` is then the first one's
  // The systemd units of a node that is already running, such as "etcd.service". `command` then
  // only follows their journal.
  std::vector<std::string> units;
  std::vector<Service> services;  // instead of `command`; their replicas are the nodes
  std::vector<SqlInvariant> invariants;
  Options workload_options;
  std::vector<NodeFile> files;
  int user = 0;                    // the user id that the programs run as; 0: unchanged
  std::vector<std::string> setup;  // a command that runs before a node's first start
  std::chrono::milliseconds setup_within{60'000};
  std::vector<std::string> bootstrap;  // forms the cluster; retried until it succeeds once
  int fewest_nodes = 1, most_nodes = 99;
  int idle_nodes = 0;  // of a compose file's application, if the clients use only its database
  std::vector<std::string> packages;  // Debian packages to unpack
  std::string packages_folder;        // where they are; set when they have been unpacked
  ProgramSources programs;
  Options client;
  bool keeps_data = true;              // the nodes' data folders are kept after the run
  std::vector<std::string> kept_logs;  // patterns for files to keep even if the data is deleted
  ContainerRecipe container;
  int port = 7000;
  bool ready_when_port_accepts = true;
  std::vector<std::string> ready_command;
  std::string ready_log;                     // a regular expression
  std::chrono::milliseconds ready_within{};  // 0: use the plan's timeout
  std::string leader_event;                  // empty: roles are unknown
  std::string leader_log;                    // a regular expression, whose first group is the term
  std::vector<std::string> leader_command;
  bool has_one_leader_per_term = true;
  bool demands_one_leader_per_term = false;  // the manifest says so itself
  StatusSources status;
  FailurePolicy failures;
  CatchUpSource catch_up;
  Membership membership;
  TimePromise progress;            // for a healed majority to serve a client
  TimePromise convergence;         // for the nodes to agree once all faults are healed
  std::vector<std::string> rules;  // rules for the nodes' events, not parsed yet
  SourcePlace rules_place;
  std::vector<std::string> live_rules;  // those that simulations do not check
  SourcePlace live_rules_place;
  std::map<std::string, std::string> events;  // event name -> regex for its log lines
  std::map<std::string, SourcePlace> event_places;
  std::vector<PlantedBug> bugs;
  Options options;
  std::vector<VariedOption> varied;
  std::vector<ManifestAction> actions;
  std::map<std::string, std::string> upgrade;   // options of an upgraded node, with placeholders
  std::int64_t max_value_bytes = 0;             // 0: values must be integers
  std::vector<std::string> unstarted_services;  // possible workers that a compose file disables
};

// One program of a target that has several, from a manifest or a compose file.
struct Service {
  std::string name;
  int replicas = 1;  // 0: as few as the recipe allows, until that is loaded
  std::vector<std::string> depends_on;
  bool gets_clients = false;
  std::string recipe;  // the bundled target that it runs; may be empty
  SourcePlace place;
  TargetManifest node;           // how to run a replica; empty for a compose file
  bool always_restarts = false;  // a compose file says so, and it is therefore no job
  bool is_spared = false;        // no fault targets its replicas, though its links may be disturbed
  bool may_call_any = false;     // `depends_on` was inferred from a compose file, and may lack some
};

// These parse a manifest. They throw UsageError with the file, line, column and closest known key.
TargetManifest read_manifest(std::string_view toml, const std::string& file);
TargetManifest read_manifest_file(const std::string& path);

// The trace event, with a `term`, for a leader that was detected from a log line or by a command.
inline constexpr const char* told_leader_event = "faultrig.leader";
// The event has this field if the node did not name its term, so that `term` only orders events.
inline constexpr const char* guessed_term = "guessed_term";

// Returns the value of a placeholder {NAME:FORM}, or nullopt if that name takes no format.
using FormedValue =
    std::function<std::optional<std::string>(const std::string& name, const std::string& form)>;
// Returns `text` with every {placeholder} replaced. {{ and }} stand for literal braces, except in
// text with unescaped JSON, whose braces are kept as they are. Throws UsageError for an unknown
// placeholder or an unmatched brace.
std::string substitute(std::string_view text, const std::map<std::string, std::string>& values,
                       const FormedValue& formed = nullptr);

// Returns the request with `fill_in` applied to its strings. A nested string stays as it is if it
// has braces that are not those of a placeholder.
Value filled_in(const Value& request,
                const std::function<std::string(const std::string&)>& fill_in);

}  // namespace faultrig
