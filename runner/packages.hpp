// Debian packages, unpacked once into the user's cache and never installed.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/cache_folder.hpp"

namespace faultrig {

// Where these packages are unpacked, whether or not they have been fetched.
std::filesystem::path package_folder(const std::vector<std::string>& names);

enum class Dependencies { left_out, fetched };  // those that this machine lacks
// Fills that folder unless it exists. If that fails, prints the cause and returns false.
bool fetch_packages(const std::vector<std::string>& names, Dependencies dependencies);

// The same, but returns the folder, or throws EnvironmentError with `remedy`.
std::filesystem::path unpacked_packages(const std::vector<std::string>& names,
                                        const std::string& remedy,
                                        Dependencies dependencies = Dependencies::left_out);

// The package that a metapackage stands for today; empty if apt does not know it.
std::string package_behind(const std::string& metapackage);

}  // namespace faultrig
