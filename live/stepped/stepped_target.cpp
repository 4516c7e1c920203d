#include "live/stepped/stepped_target.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <tuple>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "harness/errors.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "live/host/plain_paths.hpp"
#include "live/node_commands.hpp"
#include "live/stepped/stepped_node.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

// The last line of a traceback, which the error quotes, seldom says what went wrong.
std::string with_traceback(const std::runtime_error& error) {
  constexpr std::size_t max_length = 2'000;
  const auto* const failure = dynamic_cast<const NodeFailure*>(&error);
  const std::size_t stack = failure == nullptr ? 0 : failure->output.find("\ngoroutine ");
  if (failure == nullptr || stack == std::string::npos) return error.what();
  const std::size_t from = stack - std::min(stack, max_length / 4);
  return fmt::format("{}\n\n{}", error.what(), visible(failure->output.substr(from, max_length)));
}

class SteppedTarget {
 public:
  explicit SteppedTarget(const TargetManifest& manifest)
      : name_(manifest.name),
        folder_(fs::absolute(manifest.file).lexically_normal().parent_path()),
        command_(behind_stdio(manifest.command)),
        environment_(manifest.environment) {}

  std::unique_ptr<Node> make_node(const NodeSettings& settings) {
    return std::make_unique<SteppedNode>(pool_, command_of(settings), settings,
                                         environment_of(settings));
  }

  ProgramPool& pool() { return pool_; }

  void try_once(const NodeSettings& settings, const Surroundings& around) {
    const std::lock_guard lock(mutex_);
    if (was_tried_) return;
    Start start;
    for (std::size_t i = 1; i <= around.nodes; ++i) start.nodes.push_back(fmt::format("n{}", i));
    start.self = start.nodes.front();
    Effects effects;
    SteppedNode node(pool_, command_of(settings), settings, environment_of(settings));
    try {
      node.step(Clocks(NodeTime(0)), start, effects);
    } catch (const UsageError&) {
      throw;
    } catch (const std::runtime_error& error) {
      throw EnvironmentError("cannot run",
                             fmt::format("{}, the program of target {}", command_.front(), name_),
                             0, with_traceback(error));
    }
    was_tried_ = true;
  }

 private:
  // What a node is told by `init` has no place here: all nodes are one program.
  std::map<std::string, std::string> placeholders_of(const NodeSettings& settings) const {
    std::map<std::string, std::string> values = {
        {"manifest", folder_.string()},
        {"workload", settings.workload},
        {"bugs", fmt::format("{}", fmt::join(settings.bugs, ","))}};
    for (const auto& [name, value] : settings.options) values[name] = word_of(value);
    return values;
  }

  // Leaves out the variables that only a live node can have, such as one with {trace}.
  ProgramEnvironment environment_of(const NodeSettings& settings) const {
    const auto values = placeholders_of(settings);
    ProgramEnvironment environment;
    for (const auto& [name, text] : environment_) {
      try {
        environment.emplace(name, PlaceholderFiller(values).variable(text));
      } catch (const UsageError&) {
        continue;  // the manifest's reader has rejected the placeholders that no backend knows
      }
    }
    return environment;
  }

  ProgramCommand command_of(const NodeSettings& settings) const {
    const auto values = placeholders_of(settings);
    return PlaceholderFiller(values).command(command_);
  }

  std::string name_;
  fs::path folder_;
  std::vector<std::string> command_;
  ProgramEnvironment environment_;
  std::mutex mutex_;
  bool was_tried_ = false;
  ProgramPool pool_;
};

SimulatedTarget simulated(const TargetManifest& manifest, SteppedTarget* target) {
  SimulatedTarget simulated;
  simulated.name = manifest.name;
  simulated.make_node = [target](const NodeSettings& settings) {
    return target->make_node(settings);
  };
  simulated.check = [target](const NodeSettings& settings, const Surroundings& around) {
    target->try_once(settings, around);
  };
  return simulated;
}

struct KnownTarget {
  explicit KnownTarget(const TargetManifest& manifest)
      : program(manifest), target(simulated(manifest, &program)) {}
  SteppedTarget program;
  SimulatedTarget target;
};

KnownTarget& known_target(const TargetManifest& manifest) {
  static std::mutex mutex;
  static std::map<std::tuple<std::string, ProgramCommand, ProgramEnvironment>, KnownTarget> known;
  const std::lock_guard lock(mutex);
  const std::tuple key{manifest.file, manifest.command, manifest.environment};
  return known.try_emplace(key, manifest).first->second;
}

}  // namespace

const SimulatedTarget* stepped_target(const TargetManifest& manifest) {
  return &known_target(manifest).target;
}

ProgramPool& program_pool_of(const TargetManifest& manifest) {
  return known_target(manifest).program.pool();
}

}  // namespace faultrig::live
