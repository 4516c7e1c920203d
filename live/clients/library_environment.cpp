#include "live/clients/library_environment.hpp"

#include <unistd.h>

#include <cstdlib>
#include <string_view>
#include <utility>

namespace faultrig::live {
namespace {

thread_local bool hides_database_variables = false;

// MARIADB_PLUGIN_DIR stays, because it only says where the library's own files are.
bool is_hidden_variable(std::string_view name) {
  return hides_database_variables &&
         (name.starts_with("PG") || name.starts_with("MYSQL_") || name.starts_with("MARIADB_TLS"));
}

}  // namespace

HiddenDatabaseVariables::HiddenDatabaseVariables()
    : were_hidden_(std::exchange(hides_database_variables, true)) {}

HiddenDatabaseVariables::~HiddenDatabaseVariables() { hides_database_variables = were_hidden_; }

}  // namespace faultrig::live

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): glibc's name is reserved
extern "C" char* getenv(const char* variable) noexcept {
  const std::string_view name = variable;
  if (environ == nullptr || name.empty() || faultrig::live::is_hidden_variable(name)) {
    return nullptr;
  }
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    if (text.starts_with(name) && (*entry)[name.size()] == '=') return *entry + name.size() + 1;
  }
  return nullptr;
}
