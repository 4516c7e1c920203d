# A reference system declares its options and planted bugs only in its target.toml. These files are generated from it:
#
#   bugs.hpp     the enumeration Bug (`crdt-merge-sum` is Bug::crdt_merge_sum), the set BugSet and all_bugs()
#   options.hpp  the struct Config, with a member for each integer option, and config_options() with their ranges
#   program.inc  the flags and the help text of its node program, for targets/programs.cpp
#
# A manifest without [[bugs]] makes none. docs/new-reference-system.md describes the format.
#
# Call the function, or: cmake -D NAME=... -D MANIFEST=... -D FOLDER=... -P cmake/manifest_tables.cmake
function(faultrig_manifest_tables name manifest folder)
  file(READ ${manifest} text)
  string(FIND "${text}" "\n[[bugs]]" begin)
  if(begin EQUAL -1)
    return()
  endif()

  string(SUBSTRING "${text}" ${begin} -1 bugs)
  string(REGEX MATCHALL "\nname = \"[a-z0-9-]+\"" names "${bugs}")
  list(LENGTH names count)
  list(TRANSFORM names REPLACE ".*\"(.*)\"" "\\1")
  list(TRANSFORM names REPLACE "-" "_")
  list(JOIN names ",\n  " names)
  set(bug "\n\\[\\[bugs\\]\\]\n")
  foreach(key IN ITEMS name summary breaks shows source teaches)
    string(APPEND bug "${key} = (\"[^\n]*\")\n")
  endforeach()
  string(REGEX REPLACE "${bug}" "\n      {Bug{}, \\1,\n       \\2,\n       \\3,\n       \\4,\n       \\5,\n       \\6},"
         bug_rows "${bugs}\n")
  string(REGEX REPLACE "${bug}" "\n   {\\1, \\2}," bug_help "${bugs}\n")
  if(bug_rows MATCHES "\\[\\[bugs\\]\\]")
    message(FATAL_ERROR "${manifest}: each of [[bugs]] has name, summary, breaks, shows, source and "
                        "teaches, in this order, one a line")
  endif()

  foreach(part IN ITEMS members option_rows numbers words)
    set(${part} "")
  endforeach()
  string(REGEX MATCH "\n\\[options\\](\n[^\n[][^\n]*|\n)*" lines "${text}")
  string(REPLACE "\n[options]" "" lines "${lines}")
  while(lines MATCHES "^\n+([^\n]+)(.*)")  # not a list, because help texts have semicolons
    set(line "${CMAKE_MATCH_1}")
    set(lines "${CMAKE_MATCH_2}")
    if(line MATCHES "^(# )?([a-z0-9_]+) = ([0-9]+) +# ([0-9]+) to ([0-9]+): ([^\"\\]+)$")
      string(REPLACE "_" "-" flag ${CMAKE_MATCH_2})
      set(range "${CMAKE_MATCH_4}, ${CMAKE_MATCH_5}")
      string(APPEND members "\n  std::int64_t ${CMAKE_MATCH_2} = ${CMAKE_MATCH_3};")
      string(APPEND option_rows "\n      {\"${flag}\", &Config::${CMAKE_MATCH_2}, ${range}},")
      string(APPEND numbers "\n   {\"${flag}\", ${CMAKE_MATCH_3}, ${range}, \"${CMAKE_MATCH_6}\"},")
    elseif(line MATCHES "^([a-z0-9_]+) = \"([a-z-]+)\" +# ([^\"\\]+)$")
      string(REPLACE "_" "-" flag ${CMAKE_MATCH_1})
      string(APPEND words "\n   {\"${flag}\", \"${CMAKE_MATCH_3} (${CMAKE_MATCH_2})\"},")
    elseif(NOT line MATCHES "^#")
      message(FATAL_ERROR "${manifest}: cannot read the option `${line}`. Write `name = 100  # 1 to 60000: help` "
                          "or `name = \"word\"  # help`, without quotes or backslashes in the help.")
    endif()
  endwhile()
  if(text MATCHES "\"--workload\"")
    string(APPEND members "\n  std::string workload;")
    string(APPEND words "\n   {\"workload\", \"the workload, which decides what a read without a key returns\"},")
  endif()
  if(NOT text MATCHES "\nsummary = (\"[^\n]*\")\n")
    message(FATAL_ERROR "${manifest}: a reference system needs a summary")
  endif()

  faultrig_write_table(${folder}/program.inc "// Made from ${name}/target.toml.
{${name}::simulated_target,
 {${CMAKE_MATCH_1},
  {${words}},
  {${numbers}},
  {${bug_help}}}},
")
  faultrig_write_table(${folder}/options.hpp "// Made from ${name}/target.toml.
#pragma once

#include \"harness/node/config_options.hpp\"

namespace faultrig {
struct SimulatedTarget;
}

namespace faultrig::${name} {

struct Config {${members}
};
using ConfigOption = ConfigOptionOf<Config>;

inline const std::vector<ConfigOption>& config_options() {
  static const std::vector<ConfigOption> options = {${option_rows}
  };
  return options;
}

// The system defines it.
SimulatedTarget simulated_target();

}  // namespace faultrig::${name}
")
  faultrig_write_table(${folder}/bugs.hpp "// Made from ${name}/target.toml.
#pragma once

#include \"harness/node/planted_bugs.hpp\"

namespace faultrig::${name} {

enum class Bug {
  ${names}
};
inline constexpr std::size_t bug_count = ${count};
using BugInfo = BugInfoOf<Bug>;
using BugSet = BugSetOf<Bug, bug_count>;

// In the order of the enumeration.
inline const std::vector<BugInfo>& all_bugs() {
  static const std::vector<BugInfo> bugs = numbered<Bug>({${bug_rows}
  });
  return bugs;
}

// Throw UsageError with the nearest name.
inline BugSet bugs_named(const std::vector<std::string>& names) {
  return faultrig::bugs_named<BugSet>(names, all_bugs());
}
inline BugSet parse_bugs(std::string_view text) { return bugs_named(bug_names_in(text)); }

}  // namespace faultrig::${name}
")
endfunction()

# An unchanged file keeps its time, so that nothing is compiled again.
function(faultrig_write_table file content)
  set(old "")
  if(EXISTS ${file})
    file(READ ${file} old)
  endif()
  if(NOT old STREQUAL content)
    file(WRITE ${file} "${content}")
  endif()
endfunction()

if(CMAKE_SCRIPT_MODE_FILE)
  faultrig_manifest_tables(${NAME} ${MANIFEST} ${FOLDER})
endif()
