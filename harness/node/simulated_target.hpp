// What a bundled target gives to a simulation: how to make one of its nodes, and who watches over
// the promises its nodes make to each other.
//
// An observer sees every step from outside and must not influence it: a run with an observer is the
// same run as one without. Pure; no clock, no randomness.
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

// A broken invariant: what must never happen inside a target, whatever clients saw of it.

struct Violation {
  std::string property;  // "election-safety"
  std::string what;      // with nodes, terms and indices
  // Facts about how it came about that tell one defect from another with the same effect:
  // "restarted between the votes". Words of a fixed list per property.
  std::vector<std::string> circumstances = {};
  // It is about what a client was told, as all are that an observer finds in a reply.
  bool is_about_answer = false;
};

class ClusterObserver {
 public:
  virtual ~ClusterObserver() = default;
  // nodes[stepped] has just taken a step; the others are as they were. A node that is down is
  // nullptr. Called before what the step sent is seen by anybody.
  virtual void after_step(std::size_t stepped, std::span<const Node* const> nodes) = 0;
  // A client's request as it is sent; an answer to a client as it is sent.
  virtual void on_request(const Message& request) = 0;
  virtual void on_reply(const Message& reply) = 0;
  // Convergence, for targets that promise it: why the nodes that run do not agree yet, now that
  // nothing disturbs them; empty when they do.
  virtual std::string disagreement(std::span<const Node* const> nodes) const {
    (void)nodes;
    return "";
  }
  // While they do not agree: a node that lacks what another has; empty where nobody can tell.
  virtual NodeName behind(std::span<const Node* const> nodes) const {
    (void)nodes;
    return "";
  }
  // Everything was healed, clients have stopped, and the nodes were left alone for
  // SimulatedTarget::rest: what should end by itself has ended. Not called when a run was cut
  // short.
  virtual void at_rest(std::span<const Node* const> nodes) { static_cast<void>(nodes); }
  // The first violation of each property, in the order of discovery.
  virtual const std::vector<Violation>& violations() const = 0;
};

struct NodeSettings {
  std::vector<std::string> bugs;         // planted bugs switched on in this node
  std::map<std::string, Value> options;  // by the manifest's names
  std::string workload = {};             // what clients do, as {workload} of a manifest
};

// What surrounds a node, and its options must fit.
struct Surroundings {
  std::size_t nodes = 0;
  std::map<std::string, Value> workload_options;  // as the plan says them; no defaults
  bool is_live = false;                           // the verdict rests on what clients see
  std::chrono::milliseconds latency{};            // that the plan adds to each message
  std::int64_t max_operations = 0;                // that the clients may send, roughly
};

struct SimulatedTarget {
  std::string name;  // as the manifest says
  // Throw UsageError for an unknown bug or a value out of range.
  std::function<std::unique_ptr<Node>(const NodeSettings&)> make_node;
  // Throws UsageError for options that no cluster of this kind can run with, on whatever backend:
  // asked before anything is started.
  std::function<void(const NodeSettings&, const Surroundings&)> check;
  // What a live run adds to [convergence] for options that are slower than the defaults. May be
  // empty.
  std::function<std::chrono::milliseconds(const NodeSettings&, const Surroundings&)>
      convergence_delay;
  // Why a live run with these options cannot check [convergence] and the rules with a deadline
  // after healing; empty if it can. May be empty.
  std::function<std::string(const NodeSettings&, const Surroundings&)> why_no_deadlines;
  // May be empty: a target without invariants.
  std::function<std::unique_ptr<ClusterObserver>(const NodeSettings&)> make_observer;
  // How long the nodes are left alone at the end of a run before at_rest; 0: it is not called.
  std::chrono::nanoseconds rest{0};
  // What a message between nodes, or a trace line, of that type is about, in the words of the
  // violations: "term 3", "entry 96". Nothing for what is sent all the time. May be empty.
  std::function<std::vector<std::string>(std::string_view type, const Value& body)> topics;
};

// The configuration of a node from the names of a manifest and a plan; `workload` is set where a
// Config has it. Throws UsageError.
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

// A target whose nodes are made from a Config and a BugSet. Its Observer, unless that is `void`,
// gets the Config if it takes one, but never learns which bugs are on.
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
      bugs_named(settings.bugs);  // refused here as well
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

// The refusal of a program that was to be simulated and keeps its own threads or time.

struct NotStepped : UsageError {
  using UsageError::UsageError;
};

}  // namespace faultrig
