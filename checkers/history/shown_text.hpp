// Text of users and of tested systems (values, error texts, log lines, names in a file), made fit
// to be shown: on a terminal, in a story, on a page.
//
// What is shown changes nothing around it: no byte moves the cursor, colours, reorders or hides
// what stands beside it. Nor is a line an order to the CI runner that reads along, like
// "::add-mask::" or "##vso[": the first character of such is written out. Characters that nobody
// can see are written as JSON writes them, so two texts that differ look different. Sources:
// Unicode 15, Default_Ignorable_Code_Point, and UAX #9 for bidirectional controls;
// ActionCommand.cs of GitHub's runner. Cost: linear.
//
// Break text into lines first, since any word may then begin a line.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace faultrig {

// Control, bidirectional, zero-width and other invisible characters as \u001b, bytes that are not
// UTF-8 as \xff. Line feeds and tabs stay. JSON text stays JSON text of the same value. A second
// call changes nothing.
std::string visible(std::string_view text);

// The same on one line: line feeds and tabs are written as \n and \t.
std::string visible_line(std::string_view text);

// Cut in the middle when it is longer than `most` bytes, since the reason of an error often stands
// last: "abc... (9999800 bytes left out) ...xyz". Cuts between characters, and where it can between
// words or items.
std::string shortened(std::string_view text, std::size_t most);
bool needs_shortening(std::string_view text, std::size_t most);

// One line of at most about `most` bytes: a part of a sentence or of a table.
std::string shown(std::string_view text, std::size_t most = 400);

// A well-formed sequence of UTF-8 (RFC 3629) at the beginning of `text`, which is not empty.
struct Utf8Character {
  char32_t point = 0;
  std::size_t length = 0;  // 0: none begins here
};
Utf8Character first_character(std::string_view text);

}  // namespace faultrig
