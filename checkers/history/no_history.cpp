#include "checkers/history/no_history.hpp"

#include <algorithm>
#include <array>
#include <cstddef>

#include "checkers/history/found_table.hpp"

namespace faultrig {
namespace {

using namespace std::string_view_literals;

constexpr std::size_t most_looked_at = 1 << 16;  // bytes

constexpr std::string_view beside = "the history lies beside it, as history.edn and history.txt";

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
    {"Rar!"sv, "a rar archive, to be unpacked by unrar"},
    {"\x04\x22\x4D\x18"sv, "packed by lz4, to be unpacked by unlz4"},
    {"\x1F\x9D"sv, "packed by compress, to be unpacked by uncompress"},
    {"\x5D\0\0"sv, "packed by lzma, to be unpacked by unlzma"},
    {"\x7F"
     "ELF"sv,
     "a program"},
    {"MZ\x90"sv, "a program"},
    {"\xCA\xFE\xBA\xBE"sv, "a compiled class of Java"},
    {"SQLite format 3"sv, "a database of SQLite"},
    {"PAR1"sv, "a Parquet file"},
    {"\x80\x04\x95"sv, "a pickle of Python"},
    {"\x80\x05\x95"sv, "a pickle of Python"},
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
    return "this is a page that Porcupine drew, which shows operations as text; give the "
           "operations themselves, one JSON record each";
  }
  if (text.has("aultrig")) return "this is a page of faultrig's; check the folder of its run";
  if (text.has("jepsen") || text.has("class=\"ops\"")) {
    return "this is a page of Jepsen's, and no history; " + std::string(beside);
  }
  return "this is a web page, and no history; save the text of the history alone";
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
         ", and no history; let it write its events, as JSON for example";
}

std::string name_of_text(const LookedAt& text) {
  if (text.begins_with("<!") || text.begins_with("<html") || text.has("<body")) {
    return name_of_page(text);
  }
  if (text.has("<svg")) return "this is a picture (SVG), and no history";
  if (text.has(":valid?") || text.has("\"valid?\"") || text.has("Everything looks good!") ||
      text.has("Analysis invalid!")) {
    return "this is Jepsen's result, and no history; " + std::string(beside);
  }
  if (text.has("\"validity\"") && text.has("\"headline\"")) {
    return "this is a verdict of faultrig's, and no history; history.jsonl lies beside it";
  }
  if (text.has("# faultrig plan")) {
    return "this is a plan, and no history; `faultrig run --plan` carries it out";
  }
  if (text.has_line("Let:") || text.has("T1 = ")) {
    return "this is Elle's explanation without transactions that can be read; the whole history "
           "lies in Jepsen's store, as history.edn";
  }
  if (text.has("Invalid execution results") || text.has("| Thread 1")) {
    return "this is output of Lincheck without its table of execution results";
  }
  if (std::string code = name_of_code(text); !code.empty()) return code;
  if (text.has("jepsen.core") || text.has("jepsen.cli")) {
    return "this is a log of Jepsen's without operations; " + std::string(beside);
  }
  if (text.has("\n\tat ") || text.has("Traceback (most recent call last)")) {
    return "this is an exception, and no history";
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
  const std::string_view begin = text.substr(0, most_looked_at);
  if (begin.find('\0') != begin.npos) {
    return "this is no text; a history is a text, and docs/formats.md shows which ones are read";
  }
  if (std::string name = name_of_text(LookedAt(begin)); !name.empty()) return name;
  if (is_table_without_names(text)) {
    return "the first line does not name the columns: " + std::string(columns_wanted);
  }
  return "this looks like no history: nothing in it reads like an event, as in "
         "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":1}; docs/formats.md shows "
         "what is read";
}

}  // namespace faultrig
