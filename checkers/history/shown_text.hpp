// Makes untrusted text safe to display in a terminal or a report: values, errors, log lines and
// names that come from users or tested systems.
//
// The result cannot move the cursor, or color, reorder or hide adjacent text. Nor can it be a
// command to a CI runner, like "::add-mask::" or "##vso[", because the first character of those is
// escaped. Invisible characters are escaped as in JSON, so different texts look different. Sources:
// Unicode 15, Default_Ignorable_Code_Point, and UAX #9 for bidirectional controls; ActionCommand.cs
// of GitHub's runner. Cost: linear.
//
// Wrap text before escaping it, since wrapping can move any word to the start of a line.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace faultrig {

// Escapes control, bidirectional, zero-width and other invisible characters as \u001b, and invalid
// UTF-8 as \xff. Line feeds and tabs are kept. JSON text keeps its value, and a second call changes
// nothing.
std::string visible(std::string_view text);

// Like `visible`, but also escapes line feeds and tabs, so that the result is one line.
std::string visible_line(std::string_view text);

// Cuts a text that `needs_shortening` to about `most` bytes. It removes the middle, since the cause
// of an error often comes last: "abc... (9999800 bytes left out) ...xyz". It cuts between
// characters, and if possible between words or items.
std::string shortened(std::string_view text, std::size_t most);
// Returns whether the text exceeds `most` by over 40 bytes, which a note about the cut may take.
bool needs_shortening(std::string_view text, std::size_t most);

// Escapes and shortens a text to one line of about `most` bytes at most, for a message or a table.
std::string shown(std::string_view text, std::size_t most = 400);

// A decoded UTF-8 sequence (RFC 3629).
struct Utf8Character {
  char32_t point = 0;
  std::size_t length = 0;  // in bytes; 0 if the sequence is malformed
};
// Decodes the first character of `text`, which must not be empty.
Utf8Character first_character(std::string_view text);

}  // namespace faultrig
