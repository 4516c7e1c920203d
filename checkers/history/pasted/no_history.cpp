#include "checkers/history/pasted/no_history.hpp"

#include <algorithm>
#include <array>
#include <cstddef>

#include "checkers/history/pasted/found_table.hpp"

namespace faultrig {
namespace {

using namespace std::string_view_literals;

constexpr std::size_t max_examined = 1 << 16;  // bytes

constexpr std::string_view beside = "use history.edn or history.txt from the same folder";

struct KnownStart {
  std::string_view bytes;
  std::string_view name;
};

constexpr std::array<KnownStart, 16> binary_kinds = {{
    {"\x89PNG"sv, "a picture"},
    {"\xFF\xD8\xFF"sv, "a picture"},
    {"GIF8"sv, "a picture"},
    {"RIFF"sv, "a picture or a sound"},
    {"%PDF"sv, "a PDF document"},
    {"Rar!"sv, "a rar archive; unpack it with unrar"},
    {"\x04\x22\x4D\x18"sv, "compressed with lz4; unpack it with unlz4"},
    {"\x1F\x9D"sv, "compressed with compress; unpack it with uncompress"},
    {"\x5D\0\0"sv, "compressed with lzma; unpack it with unlzma"},
    {"\x7F"
     "ELF"sv,
     "a program"},
    {"MZ\x90"sv, "a program"},
    {"\xCA\xFE\xBA\xBE"sv, "a compiled Java class"},
    {"SQLite format 3"sv, "an SQLite database"},
    {"PAR1"sv, "a Parquet file"},
    {"\x80\x04\x95"sv, "a Python pickle"},
    {"\x80\x05\x95"sv, "a Python pickle"},
}};

class LookedAt {
 public:
  explicit LookedAt(std::string_view text) : text_(text) {}
  bool has(std::string_view words) const { return text_.find(words) != text_.npos; }
  bool begins_with(std::string_view words) const {
    const std::size_t begin = text_.find_first_not_of(" \t\r\n");
    return begin != text_.npos && text_.substr(begin).starts_with(words);
  }
  bool has_line(std::string_view start) const {
    if (text_.starts_with(start)) return true;
    for (std::size_t at = text_.find(start); at != text_.npos; at = text_.find(start, at + 1)) {
      if (at > 0 && text_[at - 1] == '\n') return true;
    }
    return false;
  }

 private:
  std::string_view text_;
};

std::string name_of_page(const LookedAt& text) {
  if (text.has("orcupine")) {
    return "this is a Porcupine visualization, which shows operations only as text; provide the "
           "operations themselves, one JSON record each";
  }
  if (text.has("aultrig")) return "this is a faultrig report; check the folder of its run";
  if (text.has("jepsen") || text.has("class=\"ops\"")) {
    return "this is a Jepsen web page, not a history; " + std::string(beside);
  }
  return "this is a web page, not a history; save the text of the history alone";
}

std::string name_of_code(const LookedAt& text) {
  const char* language = nullptr;
  if (text.has_line("package ") && text.has_line("func ")) language = "Go";
  if (text.has_line("import ") && text.has_line("def ")) language = "Python";
  if (text.has_line("public class ")) language = "Java";
  if (text.has_line("(ns ") || text.has_line("(defn ")) language = "Clojure";
  if (text.has_line("use ") && text.has("fn ")) language = "Rust";
  if (text.has("porcupine.Operation{")) language = "Go";
  if (language == nullptr) return "";
  return "this is source code in " + std::string(language) +
         ", not a history; have the program write its events, for example as JSON";
}

std::string name_of_text(const LookedAt& text) {
  if (text.begins_with("<!") || text.begins_with("<html") || text.has("<body")) {
    return name_of_page(text);
  }
  if (text.has("<svg")) return "this is a picture (SVG), not a history";
  if (text.has(":valid?") || text.has("\"valid?\"") || text.has("Everything looks good!") ||
      text.has("Analysis invalid!")) {
    return "this is Jepsen's result, not a history; " + std::string(beside);
  }
  if (text.has("\"validity\"") && text.has("\"headline\"")) {
    return "this is a faultrig verdict, not a history; use history.jsonl from the same folder";
  }
  if (text.has("# faultrig plan")) {
    return "this is a plan, not a history; run it with `faultrig run --plan`";
  }
  if (text.has_line("Let:") || text.has("T1 = ")) {
    return "this is Elle's explanation without readable transactions; use the complete history.edn "
           "from Jepsen's store";
  }
  if (text.has("Invalid execution results") || text.has("| Thread 1")) {
    return "this is output of Lincheck without its table of execution results";
  }
  if (std::string code = name_of_code(text); !code.empty()) return code;
  if (text.has("jepsen.core") || text.has("jepsen.cli")) {
    return "this is a Jepsen log without operations; " + std::string(beside);
  }
  if (text.has("\n\tat ") || text.has("Traceback (most recent call last)")) {
    return "this is an exception, not a history";
  }
  return "";
}

}  // namespace

std::string_view name_of_binary(std::string_view content) {
  for (const auto& [bytes, name] : binary_kinds) {
    if (content.starts_with(bytes)) return name;
  }
  return {};
}

std::string why_no_history(std::string_view text) {
  const std::string_view begin = text.substr(0, max_examined);
  if (begin.find('\0') != begin.npos) {
    return "this is not a text file; see docs/formats.md for the supported history formats";
  }
  if (std::string name = name_of_text(LookedAt(begin)); !name.empty()) return name;
  if (is_table_without_names(text)) {
    return "the first line does not name the columns: " + std::string(columns_wanted);
  }
  return "this does not look like a history: it contains no event such as "
         "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":1}; see docs/formats.md for "
         "the supported formats";
}

}  // namespace faultrig
