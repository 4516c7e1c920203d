// Reads a compose file, through Docker Compose where that is installed, and the block x-faultrig,
// which says what clients do:
//
//   x-faultrig:
//     ask: [db1, db2]       services that clients ask; absent: those that speak a known protocol
//     protocol: postgres    and all else that stands under [client] in a manifest
//     workload: set         or a list
//     consistency: [...]    as in a manifest
//     leader_log: "..."     as roles.leader_log in a manifest
//     crashes: {...}        and recovery: as those tables of a manifest
//     jobs: [init]          services that do their work and end
//     leave_out: [grafana]  services that are not started
#pragma once

#include <string>
#include <string_view>

#include "live/compose/compose_program.hpp"
#include "live/compose/compose_words.hpp"
#include "live/compose/services.hpp"

namespace faultrig::live {

// The built-in reader. `file` is the absolute path of the text; variables are looked up by
// `value_of` and then in .env beside it. Throws UsageError with its place.
Services read_compose(std::string_view text, const std::string& file,
                      const VariableLookup& value_of);
// The same through `program`, in whose environment `value_of` must look. If Compose rejects a file
// that the built-in reader accepts, that reading is returned with a note.
Services read_with_compose(const ComposeProgram& program, std::string_view text,
                           const std::string& file, const VariableLookup& value_of);
// With the variables of this process, and through Compose if it is installed.
Services read_compose_file(const std::string& path);

}  // namespace faultrig::live
