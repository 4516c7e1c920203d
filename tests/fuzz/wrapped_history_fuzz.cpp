// libFuzzer driver of what takes histories out of other text: any bytes are read as one history or
// several, or refused with HistoryError; what is read keeps the contract of a history. A history of
// JSON lines that is read without a word is the same within a fence and behind a log's prefixes.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/any_history.hpp"
#include "checkers/history/text/decoded_text.hpp"

namespace {

using namespace faultrig;

std::vector<std::string> told(const std::vector<AnyHistory>& histories) {
  std::vector<std::string> lines;
  for (const AnyHistory& one : histories) {
    for (const Operation& operation : one.history.operations())
      lines.push_back(describe(operation));
  }
  return lines;
}

std::string behind_prefixes(std::string_view text) {
  std::string result = "```\n";
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    result += "tester-1  | " + std::string(text.substr(0, end)) + "\n";
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return result + "```\n";
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const ReadOptions options{{}, Keyed::find_out, "", 1 << 20};
  std::vector<AnyHistory> histories;
  try {
    histories = read_any_histories(text, "fuzz", options);
  } catch (const HistoryError&) {
    return 0;
  } catch (const HistoryTooLarge&) {
    return 0;
  }
  // Throws when a reader let something through; that is a finding.
  for (const AnyHistory& one : histories) history_of(one.history.operations());
  const AnyHistory& first = histories.front();
  const bool is_plain = first.format == HistoryFormat::json && text.starts_with("{\"process\":") &&
                        histories.size() == 1 && first.warnings.empty() && !told(histories).empty();
  if (is_plain &&
      told(read_any_histories(behind_prefixes(text), "fuzz", options)) != told(histories)) {
    std::abort();
  }
  return 0;
}
