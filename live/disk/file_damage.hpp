// Damages the files below a folder, after Jepsen's file corruption nemesis: flips bits, truncates a
// file, or restores an old chunk. Configuration is spared, since a node with other settings is
// another system.
//
// Cost: one walk of the folder. Restoring keeps up to 64 MiB of old content in memory.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/random.hpp"

namespace faultrig::live {

// Shell patterns for a file's name or for its path below the folder.
struct FileSelection {
  // Empty: all files, except those whose names are usual for configuration.
  std::vector<std::string> only;
  std::vector<std::string> spared;  // never damaged, even if `only` matches
};

class FileDamager {
 public:
  explicit FileDamager(std::filesystem::path folder) : folder_(std::move(folder)) {}
  // Corrupts randomly chosen files of the selection, and returns how much it changed and where.
  // Restoring old content uses a copy from the previous such call, so the first changes nothing.
  DamagedFiles damage(const FileDamage& damage, const FileSelection& selection, Random& rng);

 private:
  using Sizes = std::map<std::string, std::uint64_t>;  // nonempty files, by relative path

  // Returns the sizes of the nonempty regular files that `selection` allows to be damaged.
  Sizes selected(const FileSelection& selection) const;
  // Flips `bits` random bits in these files, and returns how many it flipped and where.
  DamagedFiles flip(const Sizes& files, std::uint64_t bits, Random& rng) const;
  // Cuts a random number of bytes off the end of one random file, and returns how many and where.
  DamagedFiles truncate(const Sizes& files, Random& rng) const;
  // Reverts one random chunk that has changed since `remember`, if there is one.
  DamagedFiles restore(const Sizes& files, Random& rng) const;
  // Saves the beginnings of the files, for the next `restore`.
  void remember(const Sizes& files, Random& rng);

  std::filesystem::path folder_;
  std::map<std::string, std::string> old_content_;  // the beginning of each file
};

}  // namespace faultrig::live
