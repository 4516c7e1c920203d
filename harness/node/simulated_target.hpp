// What a bundled target provides to a simulation: a factory for its nodes, and an observer that
// checks its internal invariants.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "harness/errors.hpp"
#include "harness/node/config_options.hpp"
#include "harness/node/node.hpp"

namespace faultrig {

// A violation of a target's internal invariant, whether or not any client noticed it.
struct Violation {
  std::string property;  // "election-safety"
  std::string what;      // a description that names nodes, terms and indices
  // Tags that distinguish bugs with the same symptom, such as "restarted between the votes". Each
  // property has a fixed list of them.
  std::vector<std::string> circumstances = {};
  // True if it concerns a reply to a client, as does every violation found in `on_reply`.
  bool is_about_answer = false;
};

// Checks invariants across the nodes of a simulation, after every step. It must not influence the
// run, and uses no clock, randomness or I/O.
class ClusterObserver {
 public:
  virtual ~ClusterObserver() = default;
  // Called after nodes[stepped] has taken a step, before any of its messages are delivered. The
  // other nodes are unchanged, and those that are down are null.
  virtual void after_step(std::size_t stepped, std::span<const Node* const> nodes) = 0;
  // Called when a client sends a request.
  virtual void on_request(const Message& request) = 0;
  // Called when a node sends a reply to a client.
  virtual void on_reply(const Message& reply) = 0;
  // Describes how the running nodes still differ after healing, for targets that guarantee
  // convergence. Returns "" if they agree.
  virtual std::string disagreement(std::span<const Node* const> nodes) const {
    (void)nodes;
    return "";
  }
  // Returns a node that lags behind another while they disagree, or "" if that is unknown.
  virtual NodeName lagging_node(std::span<const Node* const> nodes) const {
    (void)nodes;
    return "";
  }
  // Called once all faults are healed, the clients have stopped and the nodes have been idle for
  // SimulatedTarget::rest, so all background work should be done. Not called if the run was cut
  // short.
  virtual void at_rest(std::span<const Node* const> nodes) { static_cast<void>(nodes); }
  // The first violation of each property, in the order of discovery.
  virtual const std::vector<Violation>& violations() const = 0;
};

struct NodeSettings {
  std::vector<std::string> bugs;         // planted bugs switched on in this node
  std::map<std::string, Value> options;  // by the manifest's names
  std::string workload = {};             // the workload's name, as in a manifest's {workload}
};

// The properties of a run against which a node's options are validated.
struct Surroundings {
  std::size_t nodes = 0;
  std::map<std::string, Value> workload_options;  // only those that the plan sets
  bool is_live = false;                           // if so, only what clients see is checked
  std::chrono::milliseconds latency{};            // the plan's extra delay for each message
  std::int64_t max_operations = 0;                // roughly how many the clients may send
};

// The functions through which a simulation creates, validates and observes a target's nodes.
struct SimulatedTarget {
  std::string name;  // as the manifest says
  // Creates a node. Throws UsageError for an unknown bug or an option out of range.
  std::function<std::unique_ptr<Node>(const NodeSettings&)> make_node;
  // Throws UsageError if the target cannot run with these options. Called on every backend, before
  // anything is started.
  std::function<void(const NodeSettings&, const Surroundings&)> check;
  // Returns the time that a live run adds to [convergence] for options that are slower than the
  // defaults. May be null.
  std::function<std::chrono::milliseconds(const NodeSettings&, const Surroundings&)>
      convergence_delay;
  // Returns why a live run with these options cannot check [convergence] and the rules with a
  // deadline after healing, or "" if it can. May be null.
  std::function<std::string(const NodeSettings&, const Surroundings&)> why_no_deadlines;
  // Null for a target without invariants.
  std::function<std::unique_ptr<ClusterObserver>(const NodeSettings&)> make_observer;
  // How long the nodes idle at the end of a run before `at_rest` is called. If 0, it is not called.
  std::chrono::nanoseconds rest{0};
  // Returns what a message or trace event refers to, in the terms that violations use, such as
  // "term 3" or "entry 96". Routine traffic has no topics. May be null.
  std::function<std::vector<std::string>(std::string_view type, const Value& body)> topics;
};

// Builds a node's Config from its named options, and sets `workload` if the Config has that member.
// Throws UsageError.
template <typename Config>
Config config_from(const NodeSettings& settings, const std::vector<ConfigOptionOf<Config>>& options,
                   std::string_view target) {
  Config config;
  if constexpr (requires { config.workload; }) config.workload = settings.workload;
  for (const auto& [name, value] : settings.options) {
    set_option(config, options, target, {}, name, value);
  }
  return config;
}

// Returns a target whose nodes are constructed from a Config and a BugSet. Its Observer, unless
// that is `void`, gets the Config if it accepts one, but never learns which bugs are enabled.
template <typename TheNode, typename Observer = void, typename Config, typename BugSet>
SimulatedTarget simulated_target_of(std::string name,
                                    const std::vector<ConfigOptionOf<Config>>& options,
                                    BugSet (*bugs_named)(const std::vector<std::string>&)) {
  SimulatedTarget target;
  target.make_node = [name, &options, bugs_named](const NodeSettings& settings) {
    return std::unique_ptr<Node>(
        std::make_unique<TheNode>(config_from(settings, options, name), bugs_named(settings.bugs)));
  };
  target.check = [name, &options](const NodeSettings& settings, const Surroundings&) {
    config_from(settings, options, name);
  };
  if constexpr (!std::is_void_v<Observer>) {
    target.make_observer = [name, &options, bugs_named](const NodeSettings& settings) {
      bugs_named(settings.bugs);  // throws for an unknown bug
      if constexpr (std::is_constructible_v<Observer,
                                            decltype(config_from(settings, options, name))>) {
        return std::make_unique<Observer>(config_from(settings, options, name));
      } else {
        return std::make_unique<Observer>();
      }
    };
  }
  target.name = std::move(name);
  return target;
}

// Thrown if a program cannot be simulated because it uses its own threads or clock.
struct NotSimulatableError : UsageError {
  using UsageError::UsageError;
};

}  // namespace faultrig
