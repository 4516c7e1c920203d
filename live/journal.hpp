// The undo journal records what a run creates outside its folder, so that `faultrig clean` can tell
// what a killed control process has left behind.
//
// journal.jsonl in the run folder has an "open" line with the launcher's identity, a "made" line
// before each resource is created, and a "closed" line at the end. Nothing of a local run outlives
// its sandbox, so its journal only has to identify the launcher.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <vector>

#include "harness/store.hpp"

namespace faultrig::live {

// Identifies a process uniquely, even when its PID is reused or the host reboots.
struct ProcessIdentity {
  pid_t pid = 0;
  std::uint64_t started = 0;  // clock ticks since boot; 0 when there is no such process
  std::string boot;           // the kernel's boot id

  friend bool operator==(const ProcessIdentity&, const ProcessIdentity&) = default;
};
// For the launcher, call this before run_in_sandbox, since PIDs are different inside.
ProcessIdentity identity_of(pid_t pid);

class UndoJournal {
 public:
  // Writes the "open" line. Throws EnvironmentError.
  UndoJournal(const RunFolder& folder, const ProcessIdentity& launcher);
  // Writes the "closed" line. If that fails, `faultrig clean` merely prints one more line.
  ~UndoJournal();
  UndoJournal(const UndoJournal&) = delete;
  UndoJournal& operator=(const UndoJournal&) = delete;
  // Records a resource. Call it before creating the resource.
  void note(const std::string& what);

 private:
  LineFile file_;
};

// A run folder whose journal was not closed.
struct Leftover {
  std::filesystem::path folder;
  bool is_running = false;  // its launcher is still alive, so it was left alone
  pid_t launcher = 0;
  std::vector<std::string> found;  // the resources in its journal
  std::string outcome;             // a description for the user
};
// Closes the journals of the runs below `runs` whose launcher is gone; their namespaces, devices
// and processes ended with it. Returns the runs whose journals were open, or none if `runs` does
// not exist. Call it outside a sandbox. Throws EnvironmentError if a journal cannot be written.
std::vector<Leftover> clean_leftovers(const std::filesystem::path& runs);

}  // namespace faultrig::live
