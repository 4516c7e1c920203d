#include "cli/reference/schema_line.hpp"

#include <fmt/format.h>

#include "cli/reference/input_formats.hpp"
#include "cli/reference/json_schema.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

constexpr const char* schema_folder = ".faultrig-schemas";

}  // namespace

std::string schema_line(const std::string& format) {
  return fmt::format("#:schema ./{}/{}.json\n", schema_folder, format);
}

void write_schemas(const std::filesystem::path& folder) {
  const std::filesystem::path schemas = folder / schema_folder;
  std::error_code error;
  std::filesystem::create_directories(schemas, error);
  if (error) throw EnvironmentError("cannot create", schemas.string(), error.value());
  for (const auto& [format, keys] : input_formats()) {
    write_file(schemas / (format + ".json"), json_schema(format));
  }
}

}  // namespace faultrig
