// Finds concurrent runs of one manifest whose nodes write to one database beside it. Each run then
// reads the updates of the others, so its anomalies say nothing about the system. Likewise
// finds replicas of one run that have a single database there.
//
// Every run holds a read lock on its manifest, and looks for those of others four times a second.
#pragma once

#include <filesystem>
#include <vector>

#include "harness/descriptor.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/run/run_observer.hpp"

namespace faultrig {

class SharedDataWatch final : public RunObserver {
 public:
  SharedDataWatch(const TargetManifest& manifest, std::filesystem::file_time_type started);
  RunHooks attach(RunParts& parts) override;
  // Periodically checks whether another run is using the same manifest.
  Stop on_tick() override;
  // Sets `shared_file`, and `catch_up->setup_doubt` if the replicas share a database. It needs the
  // finished record, with the results of all observers and of note_misplaced_data.
  void note_shared_database(RunRecord& record);

 private:
  // Sets `has_overlapped_` if another run holds a lock on the same manifest.
  void look_for_other_runs();

  Descriptor manifest_;
  std::vector<std::filesystem::path> folders_;
  std::filesystem::file_time_type started_;
  Time next_look_{};
  bool has_overlapped_ = false;
  Driver* driver_ = nullptr;
};

}  // namespace faultrig
