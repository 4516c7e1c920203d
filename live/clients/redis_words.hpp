// Splits a Redis command into its arguments, as redis-cli does.
//
// A word that begins with a quote ends at the matching one. Double quotes allow \n, \r, \t, \b, \a,
// \xHH and a backslash before any other character; single quotes allow only \'. Unlike in
// redis-cli, quotes within a word are ordinary characters, and a JSON object is one word even
// without quotes.
//
// Source: sdssplitargs in Redis's src/sds.c. Cost: linear.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace faultrig::live {

// Throws std::invalid_argument if a quote is not closed, or is not followed by a space.
std::vector<std::string> redis_words(std::string_view command);

}  // namespace faultrig::live
