#include "harness/plan/secret.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <ostream>
#include <type_traits>

#include "harness/plan/plan_fields.hpp"

namespace faultrig {
namespace {

template <typename T>
concept Streamable = requires(std::ostream& stream, const T& value) {
  stream << value;
};
static_assert(!Streamable<Secret> && !fmt::is_formattable<Secret>::value &&
              !std::is_constructible_v<std::string, Secret> &&
              !std::is_constructible_v<Value, Secret>);

TEST(Secrets, are_found_by_their_key_or_their_place_in_a_text) {
  const std::pair<const char*, const char*> cases[] = {
      {"client.password=a b", "client.password=***"},
      {"client.token=17", "client.token=***"},
      {"target.api_token=55512345", "target.api_token=***"},
      {"target.root_password=17", "target.root_password=***"},
      {"target.api_key=\"k\"", "target.api_key=***"},
      {"target.db=pg://me:p@ss@host:5432/a:b@c", "target.db=pg://me:***@host:5432/a:b@c"},
      {"target.db=redis://:word@host", "target.db=redis://:***@host"},
      {"target.dsn=host=a password='b c' user=d", "target.dsn=host=a password='***' user=d"},
      {"target.url=http://h/?token=abc&x=1", "target.url=http://h/?token=***&x=1"},
      {"target.flags=--requirepass word --port 1", "target.flags=--requirepass *** --port 1"},
      {R"(client.command=["c","--password","w","x"])",
       R"(client.command=["c","--password","***","x"])"},
      {R"(client.read_headers={"Accept":"a","Cookie":"b"})",
       R"(client.read_headers={"Accept":"a","Cookie":"***"})"}};
  for (const auto& [setting, shown] : cases) {
    EXPECT_EQ(replace_secrets_in_setting(setting, secret_stars), shown);
  }
}

TEST(Secrets, are_not_seen_in_switches_files_and_placeholders) {
  for (const char* setting :
       {"target.token=1", "target.password=", "target.password=false", "target.bypass=a",
        "client.password_file=f", "client.token_env=T", "target.url=http://me@host:80/a:b@c",
        "target.flags=--password --port 1", R"(client.command=["c","--password={password}"])",
        "target.db=pg://me:{secret:FAULTRIG_TARGET_DB}@host", "client.read=GET /a?token={env:T}"}) {
    EXPECT_EQ(replace_secrets_in_setting(setting, secret_stars), setting);
  }
}

TEST(Secrets, stay_out_of_a_message_about_their_type) {
  Options options("t.toml", "client");
  options.set("command", "client --db pg://me:tulip@host");
  try {
    options.texts("command", {});
    FAIL();
  } catch (const UsageError& error) {
    EXPECT_NE(error.message.find("pg://me:***@host"), std::string::npos) << error.message;
  }
}

TEST(SecretReferences, name_a_varied_secret_by_its_position) {
  const TargetManifest manifest = read_manifest(
      "name = 'x'\nworkloads = ['set']\nnode.command = ['x']\n"
      "options = {password = 'a', mode = 'a'}\nvary = {password = ['b', 'c'], mode = ['b', 'c']}",
      "t.toml");
  RunPlan plan;
  for (const VariedOption& option : manifest.varied) {
    plan.target_options.set(option.name, stored_choice(option, "c"));
  }
  EXPECT_EQ(plan.target_options.text("mode", ""), "c");
  EXPECT_EQ(plan.target_options.text("password", ""), "{vary:2}");
  EXPECT_EQ(revealed_target_options(plan, manifest).text("password", ""), "c");
}

TEST(SecretReferences, reach_only_what_faultrig_has_put_away) {
  for (const char* text : {"{secret:PATH}", "{secret:/etc/hostname}", "{secret:"}) {
    EXPECT_EQ(with_secrets_revealed(text), text);
  }
  EXPECT_THROW(with_secrets_revealed("{secret:FAULTRIG_TARGET_NOT_SET}"), UsageError);
}

}  // namespace
}  // namespace faultrig
