// The built-in store for client programs: however their bytes are cut, the same answers, and an end
// at the same place for what is no request.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <stdexcept>
#include <string>
#include <string_view>

#include "live/clients/trial/known_store.hpp"

namespace {

std::string answers_to_parts(std::string_view bytes, std::size_t part) {
  faultrig::live::StoreData data;
  std::string answers;
  if (bytes.empty()) return answers;
  const auto talk = faultrig::live::make_store_connection(bytes.front(), data);
  if (talk == nullptr) return answers;
  try {
    for (; !bytes.empty(); bytes.remove_prefix(std::min(part, bytes.size()))) {
      answers += talk->answer(bytes.substr(0, part));
    }
  } catch (const std::runtime_error&) {
    return "refused";  // with answers before it, or without: they come together with it
  }
  return answers;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (answers_to_parts(bytes, size + 1) != answers_to_parts(bytes, 1)) std::abort();
  return 0;
}
