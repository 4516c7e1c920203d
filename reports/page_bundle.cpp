#include "reports/page_bundle.hpp"

#include <charconv>
#include <cstddef>

#include "harness/archives.hpp"

#ifdef FAULTRIG_PAGE_BUNDLE
namespace faultrig::live {  // where cmake/embed.cmake puts them
extern const unsigned char page_bundle_bytes[];
extern const std::size_t page_bundle_bytes_size;
extern const unsigned char page_bundle_digest[];  // in hexadecimal digits, then the file's name
extern const std::size_t page_bundle_digest_size;
}  // namespace faultrig::live
#endif

namespace faultrig {

#ifdef FAULTRIG_PAGE_BUNDLE
std::string_view page_bundle() {
  return {reinterpret_cast<const char*>(live::page_bundle_bytes), live::page_bundle_bytes_size};
}

std::string page_bundle_source() {
  const std::string_view digits(reinterpret_cast<const char*>(live::page_bundle_digest), 64);
  std::string digest;
  for (std::size_t i = 0; i < digits.size(); i += 2) {
    unsigned byte = 0;
    std::from_chars(digits.data() + i, digits.data() + i + 2, byte, 16);
    digest += static_cast<char>(byte);
  }
  return "sha256-" + to_base64(digest);
}
#else
std::string_view page_bundle() { return {}; }
std::string page_bundle_source() { return ""; }
#endif

}  // namespace faultrig
