// Creates a folder that everyone may write to, since a container's program may run as any user.
#pragma once

#include <filesystem>

#include "harness/errors.hpp"

namespace faultrig::live {

// Throws EnvironmentError.
inline void make_open_folder(const std::filesystem::path& folder) {
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (!error) std::filesystem::permissions(folder, std::filesystem::perms::all, error);
  if (error) throw EnvironmentError("cannot make", folder.string(), error.value());
}

}  // namespace faultrig::live
