// Bytes made small and fit to stand in a page: gzip (RFC 1952). harness/archives.hpp then makes
// text of it.
#pragma once

#include <string>
#include <string_view>

namespace faultrig {

std::string gzipped(std::string_view bytes);

}  // namespace faultrig
