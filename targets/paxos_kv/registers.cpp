#include "targets/paxos_kv/registers.hpp"

#include "targets/kit/registers.hpp"

namespace faultrig::paxos_kv {

paxos::Faults Registers::faults(Bugs bugs) {
  paxos::Faults faults;
  faults.accepts_below_promise = bugs.has(Bug::paxos_accept_below_promise);
  faults.proposes_own_value = bugs.has(Bug::paxos_propose_own_value);
  faults.adopts_any_value = bugs.has(Bug::paxos_adopt_any_accepted);
  faults.shares_ballots = bugs.has(Bug::paxos_ballot_not_unique);
  faults.forgets_promises = bugs.has(Bug::paxos_no_persist_promise);
  faults.counts_votes_twice = bugs.has(Bug::paxos_count_duplicate_acks);
  faults.learns_from_one = bugs.has(Bug::paxos_learn_on_first_accept);
  faults.repeats_commands = bugs.has(Bug::paxos_no_dedup);
  return faults;
}

std::string Registers::problem_of(const Value& request) {
  return validate_register_request(request).text;
}

Value::Map Registers::execute(const Value& request, std::int64_t) {
  return execute_register_request(values, request);
}

}  // namespace faultrig::paxos_kv
