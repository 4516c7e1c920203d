// `faultrig bundle RUN` packs a deterministic run with everything that replays it into one file.
// `faultrig bundle FILE` makes a run folder of it again, on another computer.
//
// The file is a cpio archive of the run folder, the files of a user's own target, and the image and
// kernel of a VM. These two are checked against the run's digests before they enter the cache.
#pragma once

#include <functional>
#include <string>

#include "runner/output.hpp"

namespace CLI {
class App;
}

namespace faultrig {

struct BundleFlags {
  std::string what;  // a run folder, or the file that was made of one
  std::string file;  // where it goes; empty: NAME.faultrig, by the run folder
  std::string runs_folder = "runs";
};

ExitCode bundle_command(const BundleFlags& flags);

// Adds the command; when it is chosen it sets `command`.
void add_bundle_command(CLI::App& app, std::function<ExitCode()>& command);

}  // namespace faultrig
