#include "checkers/history/shown_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace faultrig {
namespace {

struct Range {
  char32_t first;
  char32_t last;
};

// In order. C0 controls are looked at before.
constexpr Range invisible[] = {
    {0x7F, 0x9F},        // delete and the C1 controls, which terminals obey as well
    {0xAD, 0xAD},        // soft hyphen
    {0x34F, 0x34F},      // combining grapheme joiner
    {0x61C, 0x61C},      // Arabic letter mark
    {0x115F, 0x1160},    // Hangul fillers
    {0x17B4, 0x17B5},    // Khmer inherent vowels
    {0x180B, 0x180F},    // Mongolian selectors and vowel separator
    {0x200B, 0x200F},    // zero width, left-to-right and right-to-left marks
    {0x2028, 0x202E},    // line and paragraph separators, embeddings and overrides
    {0x2060, 0x206F},    // word joiner, invisible operators, isolates
    {0x3164, 0x3164},    // Hangul filler
    {0xFDD0, 0xFDEF},    // no characters
    {0xFE00, 0xFE0F},    // variation selectors
    {0xFEFF, 0xFEFF},    // byte-order mark
    {0xFFA0, 0xFFA0},    // half-width Hangul filler
    {0xFFF0, 0xFFFB},    // unassigned, interlinear annotation
    {0xFFFE, 0xFFFF},    // no characters
    {0x1BCA0, 0x1BCA3},  // shorthand format controls
    {0x1D173, 0x1D17A},  // musical beams, slurs and phrases
    {0xE0000, 0xE0FFF},  // tags and more variation selectors
};

bool is_invisible(char32_t point) {
  if (point < 0x7F) return point < 0x20;
  if ((point & 0xFFFE) == 0xFFFE) return true;  // no character in any plane
  const auto* range =
      std::lower_bound(std::begin(invisible), std::end(invisible), point,
                       [](const Range& each, char32_t value) { return each.last < value; });
  return range != std::end(invisible) && range->first <= point;
}

// As JSON does: beyond 16 bits with two surrogates.
void put_escaped(std::string& out, char32_t point) {
  const auto put = [&](char32_t unit) {
    out += fmt::format("\\u{:04x}", static_cast<std::uint32_t>(unit));
  };
  if (point < 0x10000) return put(point);
  put(0xD800 + ((point - 0x10000) >> 10));
  put(0xDC00 + ((point - 0x10000) & 0x3FF));
}

// CI runners obey commands in a build's output: GitHub's obeys "::name ...::..." behind blanks, and
// others "##[name]", "##vso[..." and "##teamcity[..." anywhere.
bool begins_order(std::string_view text, bool is_first_word) {
  return (is_first_word && text.starts_with("::")) || text.starts_with("##[") ||
         text.starts_with("##vso[") || text.starts_with("##teamcity[");
}

// What .NET, in which such runners are written, takes for a blank.
bool is_blank(char32_t point) {
  return point == ' ' || point == '\t' || point == 0xA0 || point == 0x1680 ||
         (point >= 0x2000 && point <= 0x200A) || point == 0x202F || point == 0x205F ||
         point == 0x3000;
}

std::string made_visible(std::string_view text, bool keeps_lines) {
  std::string out;
  out.reserve(text.size());
  bool is_first_word = true;  // nothing but blanks stands before it on its line
  for (std::size_t at = 0; at < text.size();) {
    const char byte = text[at];
    if (byte >= 0x20 && byte < 0x7F) {  // most text is plain
      if ((byte == ':' || byte == '#') && begins_order(text.substr(at), is_first_word)) {
        put_escaped(out, static_cast<char32_t>(byte));
      } else {
        out += byte;
      }
      is_first_word = is_first_word && byte == ' ';
      ++at;
      continue;
    }
    const Utf8Character character = first_character(text.substr(at));
    if (character.length == 0) {
      is_first_word = false;
      out += fmt::format("\\x{:02x}", static_cast<unsigned char>(byte));
      ++at;
      continue;
    }
    is_first_word = (keeps_lines && byte == '\n') || (is_first_word && is_blank(character.point));
    if (keeps_lines && (byte == '\n' || byte == '\t')) {
      out += byte;
    } else if (byte == '\n' || byte == '\r' || byte == '\t') {
      out += byte == '\n' ? "\\n" : byte == '\r' ? "\\r" : "\\t";
    } else if (is_invisible(character.point)) {
      put_escaped(out, character.point);
    } else {
      out.append(text, at, character.length);
    }
    at += character.length;
  }
  return out;
}

bool is_inside_character(std::string_view text, std::size_t at) {
  return at < text.size() && (static_cast<unsigned char>(text[at]) & 0xC0) == 0x80;
}

bool ends_a_part(char byte) { return byte == ' ' || byte == ',' || byte == '\n'; }

}  // namespace

Utf8Character first_character(std::string_view text) {
  const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
  const char32_t lead = byte(0);
  if (lead < 0x80) return {lead, 1};
  const std::size_t length = lead >= 0xF0 ? 4 : lead >= 0xE0 ? 3 : 2;
  if (lead < 0xC2 || lead > 0xF4 || length > text.size()) return {};
  char32_t point = lead & (0xFFu >> (length + 1));
  for (std::size_t i = 1; i < length; ++i) {
    if ((byte(i) & 0xC0u) != 0x80u) return {};
    point = (point << 6) | (byte(i) & 0x3Fu);
  }
  // Over-long forms, surrogates and points above U+10FFFF are not well formed.
  const char32_t lowest = length == 2 ? 0x80 : length == 3 ? 0x800 : 0x10000;
  if (point < lowest || point > 0x10FFFF || (point >= 0xD800 && point <= 0xDFFF)) return {};
  return {point, length};
}

std::string visible(std::string_view text) { return made_visible(text, true); }

std::string visible_line(std::string_view text) { return made_visible(text, false); }

bool needs_shortening(std::string_view text, std::size_t most) {
  constexpr std::size_t remark = 40;  // to say that something is missing takes as much room
  return text.size() > most + remark;
}

std::string shortened(std::string_view text, std::size_t most) {
  if (!needs_shortening(text, most)) return std::string(text);
  std::size_t head = most / 2;
  std::size_t tail = text.size() - (most - head);
  const std::size_t slack = most / 8;
  for (std::size_t i = 0; i < slack; ++i) {
    if (ends_a_part(text[head - 1 - i])) {
      head -= i;
      break;
    }
  }
  for (std::size_t i = 0; i < slack; ++i) {
    if (ends_a_part(text[tail + i - 1])) {
      tail += i;
      break;
    }
  }
  // At most three bytes of a character follow its first; more of them are no text.
  for (int i = 0; i < 3 && head > 0 && is_inside_character(text, head); ++i) --head;
  for (int i = 0; i < 3 && is_inside_character(text, tail); ++i) ++tail;
  return fmt::format("{}... ({} bytes left out) ...{}", text.substr(0, head), tail - head,
                     text.substr(tail));
}

std::string shown(std::string_view text, std::size_t most) {
  return visible_line(shortened(text, most));
}

}  // namespace faultrig
