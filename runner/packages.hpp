// Debian packages, unpacked once into the user's cache and never installed.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/cache_folder.hpp"

namespace faultrig {

// Where these packages are unpacked, whether or not they have been fetched.
std::filesystem::path package_folder(const std::vector<std::string>& names);

// Whether to also fetch the dependencies that this host lacks.
enum class Dependencies { left_out, fetched };
// Downloads and unpacks the packages into `package_folder`, unless it exists. On failure, prints
// the cause and returns false.
bool fetch_packages(const std::vector<std::string>& names, Dependencies dependencies);

// Like `fetch_packages`, but returns the folder, or throws EnvironmentError with `remedy` as its
// hint.
std::filesystem::path unpacked_packages(const std::vector<std::string>& names,
                                        const std::string& remedy,
                                        Dependencies dependencies = Dependencies::left_out);

// Returns the package that a metapackage currently stands for, or "" if apt does not know it.
std::string resolve_metapackage(const std::string& metapackage);

}  // namespace faultrig
