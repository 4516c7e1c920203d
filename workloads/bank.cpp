#include "workloads/bank.hpp"

#include <algorithm>
#include <map>
#include <memory>

#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/bank.hpp"
#include "checkers/invariants/transfers.hpp"
#include "harness/backend_traits.hpp"
#include "harness/generators/basics.hpp"
#include "harness/generators/combinators.hpp"
#include "harness/run/operation_errors.hpp"
#include "workloads/application_replies.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/forwarding_codec.hpp"
#include "workloads/on_event.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

// Between two final reads of a worker, so that one that is refused at once does not run hot.
constexpr Duration between_final_reads = std::chrono::milliseconds(100);

constexpr Duration quiet_before_final_reads = std::chrono::milliseconds(100);
// How long the balances may lack a transfer without changing, as those of a cache or replica do.
constexpr Duration max_snapshot_lag = std::chrono::seconds(15);

struct BankOptions {
  std::int64_t accounts = 0;
  std::int64_t total = 0;
  std::int64_t max_transfer = 0;
  bool may_overdraw = false;
  bool is_one_way = false;
  bool is_funded = false;
  std::uint64_t read_weight = 0, transfer_weight = 0;
  bool has_final_reads = true;
  bool checks_transfers = false;
  Duration within{};  // for an acknowledged transfer to appear
};

BankOptions read_bank_options(const Options& given) {
  const DeclaredOptions options = options_of_workload("bank", given);
  BankOptions bank;
  bank.accounts = options.integer("accounts");
  bank.total = options.integer("total");
  bank.max_transfer = options.integer("max_transfer");
  bank.may_overdraw = options.boolean("may_overdraw");
  bank.is_one_way = options.boolean("one_way");
  bank.is_funded = options.boolean("funded");
  bank.has_final_reads = read_final_reads(options);
  bank.checks_transfers = options.boolean("check_transfers");
  if (bank.is_funded && (bank.is_one_way || !bank.checks_transfers || !bank.has_final_reads)) {
    throw options.error("funded", "`funded` does not go with the other options",
                        "it needs check_transfers and final_reads, and excludes one_way");
  }
  bank.within = options.milliseconds("within_ms");
  bank.read_weight = read_weight(options, "read");
  bank.transfer_weight = read_weight(options, "transfer");
  if (bank.read_weight + bank.transfer_weight == 0) {
    throw options.error("read_weight", "both weights are 0, so there is nothing to do",
                        "give read_weight or transfer_weight a value above 0");
  }
  return bank;
}

bool draws_read(const BankOptions& bank, Random& random) {
  return random.below(bank.read_weight + bank.transfer_weight) < bank.read_weight;
}

OperationSpec draw(const BankOptions& bank, Random& random) {
  if (draws_read(bank, random)) return {"read"};
  const std::int64_t last = bank.accounts - 1;
  const std::int64_t from = random.between(0, bank.is_one_way ? last - 1 : last);
  const std::int64_t step = bank.is_one_way ? last - from : random.between(1, last);
  return {"transfer", Value::map({{"amount", random.between(1, bank.max_transfer)},
                                  {"from", from},
                                  {"to", (from + step) % bank.accounts}})};
}

// A transfer leaves its source two thirds of the average balance. That is a margin for transfers
// that take effect in another order than they were acknowledged in.
GeneratorPtr funded_load(const BankOptions& bank, const std::shared_ptr<const Ledger>& ledger) {
  const std::int64_t margin = bank.total / bank.accounts * 2 / 3;
  return from_function([=](const GeneratorContext& context) -> std::optional<OperationSpec> {
    Random& random = *context.random;
    if (ledger->has_lost_track()) return draw(bank, random);
    if (draws_read(bank, random)) return OperationSpec{"read"};
    const std::int64_t first = random.between(0, bank.accounts - 1);
    for (std::int64_t skipped = 0; skipped < bank.accounts; ++skipped) {
      const std::int64_t from = (first + skipped) % bank.accounts;
      const std::int64_t balance = ledger->min_balance(from);
      if (balance <= margin) continue;
      const std::int64_t to = (from + random.between(1, bank.accounts - 1)) % bank.accounts;
      const std::int64_t amount = random.between(1, std::min(bank.max_transfer, balance - margin));
      return OperationSpec{"transfer",
                           Value::map({{"amount", amount}, {"from", from}, {"to", to}})};
    }
    return OperationSpec{"read"};
  });
}

GeneratorPtr bank_load(const BankOptions& bank) {
  return from_function([bank](const GeneratorContext& context) -> std::optional<OperationSpec> {
    return draw(bank, *context.random);
  });
}

BankRules rules_of(const BankOptions& bank) {
  BankRules rules;
  rules.total = bank.total;
  rules.may_overdraw = bank.may_overdraw;
  for (std::int64_t account = 0; account < bank.accounts; ++account) {
    rules.accounts.push_back(std::to_string(account));
  }
  return rules;
}

// Keeps a ledger while the run lasts, to tell whether transfers are still on their way.
class LedgerCodec final : public ForwardingCodec {
 public:
  LedgerCodec(std::unique_ptr<ClientCodec> inner, std::shared_ptr<Ledger> ledger)
      : ForwardingCodec(std::move(inner)), ledger_(std::move(ledger)) {}

  Value request(const Invocation& invocation) const override {
    if (invocation.f == "transfer") ledger_->note_sent(invocation.value);
    return ForwardingCodec::request(invocation);
  }
  Completion reply(const Invocation& invocation, const Value& body) const override {
    Completion completion = ForwardingCodec::reply(invocation, body);
    if (invocation.f == "transfer") {
      if (completion.outcome != Outcome::info)
        ledger_->note_outcome(invocation.value, completion.outcome, completion.error);
    } else if (completion.outcome == Outcome::ok) {
      Value::Map balances = completion.value.as_map();
      for (auto& [account, balance] : balances) balance = as_amount_if_possible(balance);
      ledger_->note_read(Value(std::move(balances)));
    }
    return completion;
  }

 private:
  std::shared_ptr<Ledger> ledger_;
};

// Tells the ledger of the transfers that could not be sent or have an unknown outcome, since a
// codec may see no response to them.
OnEvent::Listener note_unanswered_transfers(std::shared_ptr<Ledger> ledger) {
  return [ledger = std::move(ledger),
          last_inputs = std::map<WorkerId, Value>()](const GeneratorEvent& happened) mutable {
    const Event& event = happened.event;
    if (event.type == EventType::invoke) last_inputs[happened.worker] = event.value;
    if (event.f == "transfer" && event.type == EventType::info)
      ledger->note_outcome(last_inputs[happened.worker], Outcome::info);
    if (event.f == "transfer" && event.type == EventType::fail &&
        transport_failure_of(event.error.value_or(""))) {
      ledger->note_outcome(last_inputs[happened.worker], Outcome::fail);
    }
  };
}

FinalPhase marked_final_reads(const WorkloadSettings& settings) {
  FinalPhase last;
  last.steps = [](std::size_t, std::size_t) {
    return std::vector<OperationSpec>{{"read", Value("final")}};
  };
  last.quiet = std::max<Duration>(quiet_before_final_reads, settings.convergence);
  last.patience = settings.settle;
  return last;
}

// The final reads wait until the balances have stopped changing, since a snapshot may be stale.
void check_transfers(const BankOptions& bank, const WorkloadSettings& settings,
                     const std::shared_ptr<Ledger>& ledger, Workload& workload) {
  workload.codec = std::make_unique<LedgerCodec>(std::move(workload.codec), ledger);
  workload.main =
      std::make_unique<OnEvent>(std::move(workload.main), note_unanswered_transfers(ledger));
  workload.probe = probe_with({"read"});
  FinalPhase last = marked_final_reads(settings);
  last.max_lag = bank.within > Duration{} ? bank.within : max_snapshot_lag;
  last.waits_for_agreement = bank.within == Duration{};
  last.is_behind = [ledger, bank](const LastAnswers& answers) {
    const bool never_lacks_funds =
        bank.may_overdraw || (bank.is_funded && !ledger->has_lost_track());
    const Ledger expected = never_lacks_funds || !ledger->may_have_ignored_some()
                                ? *ledger
                                : ledger->with_funded_transfers();
    return expected.has_initial_balances() &&
           std::ranges::any_of(answers, [&](const std::vector<Value>& of_node) {
             return !expected.contradiction(of_node.front()).empty();
           });
  };
  last.nothing_is_missing = [is_behind = last.is_behind](const LastAnswers& answers) {
    return !is_behind(answers);
  };
  workload.final_wait = 3 * last.max_lag;  // as long as the nodes may go on changing
  set_final_value_reads(settings, std::move(last), workload);
  workload.checkers.push_back(
      std::make_unique<TransfersChecker>(bank.may_overdraw, bank.is_funded));
  workload.sieve = nullptr;
}

}  // namespace

Value BankCodec::request(const Invocation& invocation) const {
  Value::Map body;
  if (invocation.value.is_map()) body = invocation.value.as_map();
  body.emplace_back("type", invocation.f);
  return Value(std::move(body));
}

Completion BankCodec::reply(const Invocation& invocation, const Value& body) const {
  const std::string type = body.string_or("type", "");
  if (type == "error") return completion_of_error(*this, invocation, body);
  const std::string expected = invocation.f + "_ok";
  if (type != expected) return wrong_shape(expected, body);
  // What took effect is the argument, as Jepsen's clients return it.
  if (invocation.f != "read") return {Outcome::ok, invocation.value, std::nullopt};
  const Value* balances = body.find("balances");
  if (balances == nullptr || !balances->is_map()) {
    return wrong_read_value("a map of balances", "balances", body);
  }
  return {Outcome::ok, *balances, std::nullopt};
}

WorkloadMaker read_bank_workload(const RunPlan& plan) {
  return [bank = read_bank_options(plan.workload_options),
          is_simulated = traits_of(plan.backend).is_simulated,
          settings = read_workload_settings(plan, {"read", "transfer"})] {
    Workload workload;
    workload.model = "bank";
    workload.codec = std::make_unique<BankCodec>();
    const auto ledger = std::make_shared<Ledger>();
    workload.main =
        main_phase(settings, bank.is_funded ? funded_load(bank, ledger) : bank_load(bank));
    // The check needs the first balances. A live run reads them while it checks the setup.
    if (bank.checks_transfers && is_simulated && settings.script.empty()) {
      workload.main =
          phases({clients(until_ok(delay(between_final_reads, repeat(operation("read"))))),
                  workload.main});
    }
    if (bank.has_final_reads) {
      workload.final =
          clients(each_thread(until_ok(delay(between_final_reads, repeat(operation("read"))))));
    }
    workload.sieve = bank_sieve();
    workload.checkers.push_back(std::make_unique<BankChecker>(rules_of(bank)));
    if (bank.checks_transfers && bank.has_final_reads) {
      check_transfers(bank, settings, ledger, workload);
    } else if (settings.compares_final_values && bank.has_final_reads) {
      set_final_value_reads(settings, marked_final_reads(settings), workload);
    }
    workload.checkers.push_back(std::make_unique<ActivityChecker>(required_kinds(
        settings, {{"read", bank.read_weight}, {"transfer", bank.transfer_weight}})));
    return workload;
  };
}

}  // namespace faultrig
