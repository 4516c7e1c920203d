// What `--challenge` and the text of a program change in a plan.
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>

#include "harness/store.hpp"
#include "runner/experiment.hpp"

namespace faultrig {
namespace {

Experiment experiment_with_program(const std::string& source, const std::string& challenge) {
  namespace fs = std::filesystem;
  const fs::path file = fs::temp_directory_path() / ("node_" + std::to_string(::getpid()) + ".py");
  write_file(file, "#!/usr/bin/env python3\n" + source + "\n");
  fs::permissions(file, fs::perms::owner_all);
  RunPlan plan;
  plan.target = file;
  plan.workload = "counter";
  plan.nodes = 3;
  plan.faults = {"partition"};
  plan.challenge = challenge;
  Experiment experiment = resolve_plan(plan, PlanSource::file, 1);
  fs::remove(file);
  return experiment;
}

bool may_cut_clients(const Experiment& experiment) {
  for (const FaultStreamOptions& stream : experiment.faults.streams) {
    for (const FaultOrder& order : stream.choices) {
      if (order.kind == "partition-clients" || order.keeps_majority) return true;
    }
  }
  return false;
}

TEST(ChallengePlan, is_silent_before_the_final_read_and_spares_the_services) {
  const Experiment challenge = experiment_with_program("", "4");
  EXPECT_EQ(challenge.plan.workload_options.integer("quiet_ms", 0, 0, 60'000), 10'000);
  EXPECT_FALSE(challenge.faults.streams.empty());
  EXPECT_FALSE(may_cut_clients(challenge));
  const Experiment plain = experiment_with_program("", "");
  EXPECT_FALSE(plain.plan.workload_options.has("quiet_ms"));
  EXPECT_TRUE(may_cut_clients(plain));
}

TEST(ProgramPlan, counts_nodes_from_one_only_if_a_kit_is_loaded) {
  for (const char* source :
       {"# tested with faultrig", "import json  # for faultrig", "print('faultrig')"}) {
    EXPECT_EQ(experiment_with_program(source, "").plan.first_node, 0) << source;
  }
  for (const char* source :
       {"import faultrig", "from faultrig import Node", "require_relative 'faultrig'"}) {
    EXPECT_EQ(experiment_with_program(source, "").plan.first_node, 1) << source;
  }
}

}  // namespace
}  // namespace faultrig
