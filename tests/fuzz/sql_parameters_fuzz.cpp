// A statement without parameters is refused or stays as it is, in either dialect. Everything else
// that reads SQL accepts any text.
#include <cstdint>
#include <cstdlib>
#include <stdexcept>
#include <string_view>

#include "live/clients/drain_progress.hpp"
#include "live/clients/row_age.hpp"
#include "live/clients/sql_parameters.hpp"
#include "live/clients/sql_statements.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultrig::live;
  const std::string_view sql(reinterpret_cast<const char*>(data), size);
  for (const SqlDialect dialect : {SqlDialect::postgres, SqlDialect::mysql}) {
    const SqlStatements statements(sql, dialect);
    if (statements.is_single_write() && statements.ends_with_call()) std::abort();
    AgingRows aging(std::string(sql), dialect);
    const faultrig::Value::List views = {faultrig::Value::list({"v", std::string(sql)})};
    aging.take_definitions(views);
    const std::string count = unmerged_count_query(std::string(sql), dialect);
    if (!count.empty() && !count.starts_with("SELECT count(*) ")) std::abort();
    try {
      if (bind_parameters(sql, {}, dialect, nullptr) != sql) std::abort();
    } catch (const std::invalid_argument&) {
      continue;
    }
  }
  return 0;
}
