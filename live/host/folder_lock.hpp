// A folder that belongs to one process at a time. The lock ends with the process, however it ends.
#pragma once

#include <chrono>
#include <filesystem>
#include <optional>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// Locks the folder for as long as the returned descriptor is open. Returns nothing if the folder
// cannot be opened or is still locked after `timeout`. On a file system without locks, it always
// succeeds.
std::optional<Descriptor> lock_folder(const std::filesystem::path& folder,
                                      std::chrono::milliseconds timeout = {});

}  // namespace faultrig::live
