// Linearizability of registers, checked while the history grows: the frontier search of
// register/frontier.hpp, fed event by event, a frontier for each key.
//
// An event is fed to the search once all earlier invocations on its key have an outcome, which
// takes at most the clients' timeout. So the search sees a prefix of the final history.
// Linearizability is prefix-closed (Herlihy and Wing 1990, section 3.1), so a violation in the
// prefix is one in the history. An operation that completes after the prefix counts as in flight.
//
// The frontier is kept narrow (a beam). If it dies out, the full search (register_search.hpp)
// checks the prefix, and only that search reports violations. If it finds a linearization, the key
// starts over with a wider beam, and then with all configurations. A key that is too hard is left
// to the checkers that follow the run. Cost: usually O(beam) for each event, and memory linear in
// the number of operations.
#pragma once

#include <memory>
#include <string_view>

#include "checkers/history/value.hpp"
#include "checkers/online_checker.hpp"

namespace faultrig {

// Returns an online checker for the models register and cas-register, and nullptr for any other.
std::unique_ptr<OnlineChecker> make_online_linearizability(std::string_view model,
                                                           const Value& initial = {});

}  // namespace faultrig
