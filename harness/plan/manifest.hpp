// A target's manifest (target.toml): how to run one node of a system under test, and what the
// system promises. The same for bundled systems and for anybody's.
//
// Its keys are declared in harness/plan/keys/manifest_keys.cpp.
//
// Placeholders in command and environment: {bin} folder of faultrig's programs, {manifest} folder
// of this file, {node}, {nodes} comma-separated names, {address} and {port} of this node,
// {peers} comma-separated NAME=ADDRESS:PORT of all nodes, {data} its private folder, {trace} the
// file for trace lines, {seed}, {bugs} comma-separated planted bugs on this node, {workload} what
// clients do, {id} the number of this node, {packages}.
// {peers:FORM} says every node in another form, {others:FORM} all but this one: NAME, ADDRESS and
// ID stand for what a node has. Commas separate them, unless the form ends in a space or a line
// end. {address:n1} is the address of that node.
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

struct PlantedBug {
  std::string name;     // "raft-double-vote"
  std::string summary;  // what the code does wrong, one sentence
  std::string breaks;   // the guarantee: "election safety"
  std::string shows;    // the anomaly in which it comes to light; may be empty
  std::string source;   // paper or thread
  std::string teaches;  // the right rule and why, for whoever ran into the same; may be empty
  // A node with it says what is not so. Where others have it not, clients ask those: the system
  // promises nothing for the answers of a liar.
  bool lies = false;
};

// Something happens within `within` times the option `unit`, which is in milliseconds; not promised
// when `unit` is empty, unless a fixed length is given.
struct TimePromise {
  std::string unit;
  std::int64_t within = 0;
  std::chrono::milliseconds fixed{};
};

// What a node's container is made of; all empty: of the program of the command and nothing else.
struct ContainerRecipe {
  std::string image;                 // that the engine has
  std::string dockerfile;            // relative to the manifest's folder, or absolute
  std::vector<std::string> command;  // instead of the node's; empty: the node's
};

struct NodeFile {
  std::string path, text;  // with placeholders
};
struct NodeCommand {
  std::string name;
  std::vector<std::string> command;
};

// How a system is told that a node joins or leaves it: by a command on the machine of that node, or
// by a request to one of the others. It is told again until it has agreed.
struct MemberOrder {
  std::vector<std::string> command;  // with placeholders
  Value request;                     // nil: by command; its texts have placeholders

  bool is_given() const { return !command.empty() || !request.is_nil(); }
};
struct Membership {
  MemberOrder add, remove;
  bool keeps_data = false;    // whoever joins again has what it had; else it is another, empty node
  bool starts_first = false;  // a joining node may run before `add` has succeeded
  bool is_given() const { return add.is_given() && remove.is_given(); }
};

// How to read a node's term, its vote and the hash of its state. Each source may be empty.
struct StatusSources {
  std::string term_log, vote_log, state_log;  // regular expressions
  MemberOrder query;                          // is run on each node several times a second
  bool infers_terms = true;  // without `term_log`, from lines that resemble those of `leader_log`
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
  SourcePlace place;  // of the models
};

struct Service;

struct TargetManifest {
  std::string file;
  std::string name;
  std::string summary;
  std::vector<std::string> workloads;  // the first is the default
  std::vector<std::string> promises;
  std::vector<ConditionalGuarantee> guarantees;
  std::vector<std::string> lacks;    // operations that clients do not ask for
  std::vector<std::string> command;  // program and arguments, with placeholders
  std::map<std::string, std::string> environment;
  std::string directory;  // of a service's commands, with placeholders; empty: the data folder
  std::vector<NodeCommand> processes;  // instead of `command`, which then is that of the first
  // Units of systemd, as "etcd.service". The node runs already, and `command` only follows its
  // journal.
  std::vector<std::string> units;
  std::vector<Service> services;  // instead of `command`; their replicas are the nodes
  std::vector<SqlInvariant> invariants;
  Options workload_options;
  std::vector<NodeFile> files;
  int user = 0;  // the id as which programs run; 0: as they are
  std::vector<std::string> setup;
  std::chrono::milliseconds setup_within{60'000};
  std::vector<std::string> bootstrap;  // retried until it succeeds, and then never run again
  int fewest_nodes = 1, most_nodes = 99;
  std::vector<std::string> packages;
  std::string packages_folder;  // where those are; filled in by who unpacked them
  ProgramSources programs;
  Options client;
  bool keeps_data = true;
  std::vector<std::string> kept_logs;  // patterns of names
  ContainerRecipe container;
  int port = 7000;
  bool ready_when_port_accepts = true;
  std::vector<std::string> ready_command;
  std::string ready_log;                     // a regular expression
  std::chrono::milliseconds ready_within{};  // 0: what the plan says
  std::string leader_event;                  // empty: roles are unknown
  std::string leader_log;                    // a regular expression, whose first group is the term
  std::vector<std::string> leader_command;
  bool has_one_leader_per_term = true;
  StatusSources status;
  FailurePolicy failures;
  CatchUpSource catch_up;
  Membership membership;
  TimePromise progress;            // a client is served, a majority healed
  TimePromise convergence;         // the nodes agree, all healed
  std::vector<std::string> rules;  // not read yet
  SourcePlace rules_place;
  std::vector<std::string> live_rules;  // those that simulations do not check
  SourcePlace live_rules_place;
  std::map<std::string, std::string> events;  // a name, and the expression of its lines in the log
  std::map<std::string, SourcePlace> event_places;
  std::vector<PlantedBug> bugs;
  Options options;
  std::vector<VariedOption> varied;
  std::vector<ManifestAction> actions;
  std::map<std::string, std::string> upgrade;  // options of an upgraded node, with placeholders
  std::int64_t max_value_bytes = 0;            // 0: values must be integers
};

// One program of a target that has several, from a manifest or a compose file.
struct Service {
  std::string name;
  int replicas = 1;  // 0: as few as the recipe allows, until that is loaded
  std::vector<std::string> depends_on;
  bool gets_clients = false;
  std::string recipe;  // the bundled target that it runs; may be empty
  SourcePlace place;
  TargetManifest node;     // how to run a replica; empty for a compose file
  bool is_spared = false;  // no fault targets its replicas, though its links may be disturbed
};

// Throw UsageError with file, line, column and the nearest known key.
TargetManifest read_manifest(std::string_view toml, const std::string& file);
TargetManifest read_manifest_file(const std::string& path);

// Roles by log or command come as this event, with a `term`.
inline constexpr const char* told_leader_event = "faultrig.leader";
// The event has this field if the node did not name its term, so that `term` only orders events.
inline constexpr const char* guessed_term = "guessed_term";

// What {NAME:FORM} stands for; nothing for a name that takes no form.
using FormedValue =
    std::function<std::optional<std::string>(const std::string& name, const std::string& form)>;
// `text` with every {placeholder} replaced, {{ and }} standing for single braces; throws UsageError
// naming a placeholder that is unknown, and for a lone brace.
std::string substitute(std::string_view text, const std::map<std::string, std::string>& values,
                       const FormedValue& formed = nullptr);

// A request with every text in it as `fill_in` has it.
Value filled_in(const Value& request,
                const std::function<std::string(const std::string&)>& fill_in);

}  // namespace faultrig
