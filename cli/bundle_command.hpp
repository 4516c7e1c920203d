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
  std::string what;  // a run folder to pack, or a bundle to unpack
  std::string file;  // the output file; empty: NAME.faultrig, after the run folder
  std::string runs_folder = "runs";
};

// Implements `faultrig bundle`: packs a deterministic run into one file that replays elsewhere, or
// unpacks such a file into a run folder.
ExitCode bundle_command(const BundleFlags& flags);

// Registers the subcommand. If the command line selects it, parsing sets `command`.
void add_bundle_command(CLI::App& app, std::function<ExitCode()>& command);

}  // namespace faultrig
