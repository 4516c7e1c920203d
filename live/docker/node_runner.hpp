// Starts, kills, pauses and monitors one node's container. It is unrelated to runner/, which
// executes whole runs.
//
// If we can see the container's processes, we hold a pidfd of the first one, and use it to kill the
// node and to detect its exit. Otherwise everything goes through the engine, and an exit is
// detected by the end of the container's output.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "live/docker/containers.hpp"
#include "live/docker/log_pump.hpp"
#include "live/docker/node_containers.hpp"

namespace faultrig::live {

class NodeRunner {
 public:
  // `logs` must outlive it.
  NodeRunner(NodeName name, std::filesystem::path log, LogPump& logs, bool sees_processes)
      : name_(std::move(name)),
        log_(std::move(log)),
        logs_(logs),
        sees_processes_(sees_processes) {}
  // The container is set later, because it can be created only when everything that it needs
  // exists.
  void set_container(Container container) { container_ = std::move(container); }
  const Container& container() const { return container_; }

  // Starts the container and copies its output to the node's log. Throws std::logic_error if it is
  // already running or paused.
  void start();
  // Kills the container and waits for it. Returns how many processes it had, or 0 if it was down.
  int kill();
  // Freezes the container. Returns how many processes it has, or 0 if it is down.
  int pause();
  // Unfreezes the container. Returns how many processes it has, or 0 if it is down.
  int resume();
  NodeStatus status();
  // Returns the command lines of its processes, or none if we cannot see them.
  std::vector<std::string> command_lines() const { return process_.command_lines(); }
  // Kills the container, if possible even when the engine is gone. Never throws.
  void end();

 private:
  // Returns whether the node was running or paused when last seen.
  bool is_up() const { return state_ == NodeState::running || state_ == NodeState::paused; }
  int count() const;  // the number of its processes, without the init
  void kill_container();
  // Waits until the container and its output have ended, and marks the node as exited.
  void note_end();
  // Asks the engine whether the container has stopped, and if so marks the node as exited.
  void expect_engine();

  NodeName name_;
  std::filesystem::path log_;
  LogPump& logs_;
  bool sees_processes_;
  Container container_;
  ContainerProcess process_;  // set while it runs, if we can see its processes
  NodeState state_ = NodeState::stopped;
  std::string how_;  // how it exited, if we did not kill it
  bool was_started_ = false;
  bool was_silent_ = false;  // its output ended though it runs, and the engine confirmed that
};

}  // namespace faultrig::live
