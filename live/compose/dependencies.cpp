#include "live/compose/dependencies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "checkers/strings.hpp"
#include "harness/plan/log_expression.hpp"
#include "live/compose/known_systems.hpp"

namespace faultrig::live {
namespace {

// As in DB_HOST=db, postgres://me@db/x, db:5432 or --db-host db.
bool names_host(const ServicePlan& service, const std::string& host) {
  std::vector<std::string> texts = {
      fmt::format("{}", fmt::join(service.command.value_or(std::vector<std::string>()), " "))};
  for (const auto& [name, value] : service.environment) {
    if (value == host && strings::contains_any(name, {"HOST", "ADDR", "SERVER"})) return true;
    texts.push_back(value);
  }
  std::erase_if(texts, [&](const std::string& text) { return !strings::contains(text, host); });
  if (texts.empty()) return false;
  const LogExpression address(
      fmt::format(R"((//|@|host[= ]|-h |tcp\(){0}([:/?;,) ]|$)|(^|[=, ]){0}:\d)",
                  strings::replace_all(host, ".", "\\.")));
  return std::ranges::any_of(texts,
                             [&](const std::string& text) { return address.matches_line(text); });
}

bool names_service(const ServicePlan& plan, const ServicePlan& other) {
  return &plan != &other && !other.is_job &&
         (names_host(plan, other.name) ||
          std::ranges::any_of(other.aliases,
                              [&](const std::string& alias) { return names_host(plan, alias); }));
}

bool has_same_image(const ServicePlan& one, const ServicePlan& other) {
  return !one.image.empty() && one.image == other.image;
}

bool is_asked(const Services& services, const ServicePlan& plan) {
  return std::ranges::count(services.wish.ask, plan.name) > 0;
}

// Such as redis-stack-server, but not flask-redis.
bool is_named_only_after_database(const std::string& image) {
  static const LogExpression name(
      R"((^|/)([-_]?(postgres(ql)?|timescaledb|spilo|patroni|mysql|mariadb|percona|redis|valkey|)"
      R"(keydb|nats|etcd|server|stack|sentinel|cluster|galera|xtradb|repmgr|ha|replica|primary|)"
      R"(\d+))+([:@][^/]*)?$)");
  return name.matches_line(image);
}

// A service that waits for a migration probably uses the database that it has migrated.
void add_needs(const Services& services, const ServicePlan& plan, std::set<std::string>& seen,
               std::vector<std::string>& needs) {
  for (const ServiceDependency& need : plan.needs) {
    const ServicePlan* const needed = services.find(need.service);
    if (needed == nullptr || !seen.insert(need.service).second) continue;
    if (needed->is_job) {
      add_needs(services, *needed, seen, needs);
    } else {
      needs.push_back(need.service);
    }
  }
}

bool may_call(const ServicePlan& plan, const ServicePlan& other) {
  return std::ranges::count(plan.needs, other.name, &ServiceDependency::service) > 0 ||
         (!plan.is_database && names_service(plan, other));
}

// Whether calls may lead from one service to the other. `seen` has the services visited so far.
bool may_reach(const Services& services, const ServicePlan& from, const ServicePlan& to,
               std::set<std::string>& seen) {
  return &from == &to || std::ranges::any_of(services.plans, [&](const ServicePlan& next) {
    return !seen.contains(next.name) && may_call(from, next) && seen.insert(next.name).second &&
           may_reach(services, next, to, seen);
  });
}

// Services that name each other are peers, and so are those that the clients use.
std::vector<std::string> stated_callees(const Services& services, const ServicePlan& plan) {
  std::vector<std::string> callees;
  std::set<std::string> needed;
  add_needs(services, plan, needed, callees);
  for (const ServicePlan& other : services.plans) {
    std::set<std::string> seen;
    if (!plan.is_database && !needed.contains(other.name) &&
        (other.is_database || !is_asked(services, other)) && names_service(plan, other) &&
        !may_reach(services, other, plan, seen)) {
      callees.push_back(other.name);
    }
  }
  return callees;
}

}  // namespace

void mark_databases(Services& services) {
  const std::string protocol = services.wish.client.text("protocol", "");
  for (ServicePlan& plan : services.plans) {
    // An application may be named after the database that it uses.
    const auto shows_application = [&](const ServicePlan& other) {
      if (has_same_image(plan, other)) return protocol == "http" && is_asked(services, other);
      return is_named_only_after_database(other.image) &&
             system_of_image(other.image) == system_of_image(plan.image) &&
             names_service(plan, other);
    };
    plan.is_database = system_of_image(plan.image) != nullptr &&
                       (is_named_only_after_database(plan.image) ||
                        std::ranges::none_of(services.plans, shows_application));
  }
}

bool tests_application(const Services& services) {
  return !services.wish.ask.empty() &&
         std::ranges::none_of(services.plans, [&](const ServicePlan& plan) {
           return plan.is_database && is_asked(services, plan);
         });
}

std::vector<std::string> callees_of(const Services& services, const ServicePlan& plan) {
  std::vector<std::string> callees = stated_callees(services, plan);
  if (!callees.empty() || plan.is_database || is_web_proxy_image(plan.image) ||
      !tests_application(services))
    return callees;
  // The host names are in its source code, then.
  const bool is_own = plan.build || std::ranges::any_of(services.plans, [&](const auto& other) {
                        return is_asked(services, other) && has_same_image(plan, other);
                      });
  for (const ServicePlan& database : services.plans) {
    if (!database.is_database || database.is_job || !database.needs.empty()) continue;
    const auto is_its_primary = [&](const ServicePlan& other) {
      return other.is_database && names_service(database, other);
    };
    if (std::ranges::any_of(services.plans, is_its_primary)) continue;
    const auto uses_it = [&](const ServicePlan& user) {
      return !user.is_job && may_call(user, database);
    };
    if (is_own || std::ranges::none_of(services.plans, uses_it)) callees.push_back(database.name);
  }
  return callees;
}

}  // namespace faultrig::live
