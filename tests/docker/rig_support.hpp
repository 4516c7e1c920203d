// A cluster of three small nodes in containers, made in the test itself.
#pragma once

#include <gtest/gtest.h>

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "live/docker/docker_cluster.hpp"
#include "tests/docker/private_engine_support.hpp"

namespace faultrig::docker {

// The folder of the built programs.
std::filesystem::path programs();

// Three docker_echo_node containers. `how` tells the nodes how to exit; if empty, they keep
// running.
class Rig {
 public:
  explicit Rig(const std::string& how = "");
  void make();
  // Starts the nodes, and waits until every host can reach every node.
  void start_all();
  std::string log(const std::string& node) const;
  std::string error_of_making();

  end_to_end::ScratchFolder scratch;
  std::filesystem::path bin = programs();
  RunPlan plan;
  TargetManifest manifest;
  RunFolder folder;
  live::UndoJournal journal;
  std::unique_ptr<live::LiveCluster> cluster;
};

// Lists the unreachable pairs in order, as in "n1>n2 n2>n1 ".
std::string broken_pairs(const Connectivity& connectivity);

testing::AssertionResult says(const std::string& text, const std::string& part);
// Succeeds if the report describes a stale read, as shown by either a write or another read.
testing::AssertionResult is_told_as_stale(const std::string& text);

}  // namespace faultrig::docker
