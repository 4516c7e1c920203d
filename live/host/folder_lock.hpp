// A folder that belongs to one process at a time. The lock ends with the process, however it ends.
#pragma once

#include <chrono>
#include <filesystem>
#include <optional>

#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// The folder is ours as long as the result is open. Nothing when it cannot be opened, or somebody
// else has it for longer than `timeout`. A file system without locks keeps nobody out.
std::optional<Descriptor> lock_folder(const std::filesystem::path& folder,
                                      std::chrono::milliseconds timeout = {});

}  // namespace faultrig::live
