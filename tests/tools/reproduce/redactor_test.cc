// What an export masks, and what it must leave as it is.

#include "tools/reproduce/redactor.h"

#include "controller/env/credentials.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::reproduce {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

env::Secrets secrets_with(std::set<std::string> public_words) {
  return env::Secrets(std::move(public_words));
}

TEST(Credentials, AreFoundByTheWordsAroundThem) {
  for (const char* text :
       {"curl -H 'Authorization: Bearer quince0815' x", "curl -H \"X-Api-Key: quince0815\" x",
        "curl -b 'lang=en; sid=quince0815' x", "curl -u clerk:quince0815 x",
        "Set-Cookie: id=quince0815; Path=/", "postgres://shop:quince0815@db/shop",
        "GET /orders?access_token=quince0815&page=2", R"({"password": "quince0815"})",
        R"(-d "{\"client_secret\":\"quince0815\"}")", "DB_PASS=quince0815", "server --password quince0815",
        "mysql -uroot -pquince0815 shop", "redis-cli -h db -a quince0815", "AUTH quince0815",
        "curl -fsSu clerk:quince0815 x", "user[password]=quince0815", "redis-server --requirepass quince0815",
        "https://quince0815@example.org/x", "CREATE USER shop PASSWORD 'quince0815'"})
    EXPECT_THAT(env::mask_credentials(text), Not(HasSubstr("quince0815"))) << text;
}

TEST(Credentials, LeaveReferencesAndOtherValues) {
  for (const char* text : {R"(curl -H "Authorization: Bearer $TOKEN" -b jar http://web:8080/a@b)",
                           R"(curl -u "$USER:$PASSWORD")", R"({"key": "r12345", "value": 123456})",
                           "password: {{password}}", "the token has expired", "token=", "://"})
    EXPECT_EQ(env::mask_credentials(text), text);
}

TEST(Redactor, MasksTheValuesOfAFileWhereverTheyShow) {
  Redactor redactor("/home/a/store/shop/T1", secrets_with({"postgres"}));
  redactor.learn_file("\xEF\xBB\xBFLICENCE=first second\r\nPORT=8080\r\nDB_PASSWORD=postgres\r\n", true);
  redactor.learn_file("image: shop:20260101\nmail: {relay: x7Kq91mmZ}\nrestart: unless-stopped\n", false);
  EXPECT_EQ(redactor.clean(std::string_view("postgres on 8080 got first second and x7Kq91mmZ")),
            "postgres on 8080 got *** and ***");
  EXPECT_EQ(redactor.clean_file("a: x7Kq91mmZ\nb: shop:20260101 unless-stopped\n"),
            "a: REDACTED\nb: shop:20260101 unless-stopped\n");
}

TEST(Redactor, LeavesCommonWordsAndAmountsInPrograms) {
  Redactor redactor("/run", secrets_with({}));
  redactor.learn_file("TOKEN_TTL=1000\nDB=connection\nDB_PASSWORD=swordfish\n", true);
  EXPECT_EQ(redactor.clean_file("create_connection(1000, 'swordfish')"),
            "create_connection(1000, 'REDACTED')");
}

TEST(Redactor, LeavesTheNameOfASecret) {
  Redactor redactor("/run", secrets_with({}));
  redactor.learn_file("secrets: [password]\n", false);
  EXPECT_EQ(redactor.clean(std::string_view("user[password]=$WORD")), "user[password]=$WORD");
}

TEST(Redactor, MasksOnlyLiteralPasswordsOfAProgram) {
  const std::string code = "token = read_token\nkey = 'register1'\npassword_encryption = 'scram-sha-256'\n";
  env::Secrets secrets = secrets_with({});
  secrets.learn_from(code + "password = 'swordfish'", env::Syntax::kProgram);
  const Redactor redactor("/run", secrets);
  EXPECT_EQ(redactor.clean_file(code + "login('swordfish')"), code + "login('REDACTED')");
}

TEST(Redactor, FindsATokenInAnySyntax) {
  for (const char* text :
       {"masterauth quince0815", "get('API_TOKEN', 'quince0815')", "auth=('clerk', 'quince0815')",
        "<password>quince0815</password>", "GET /?key=quince0815", "stripe: {key: sk_test_quince0815quince}",
        "http://db https://example.org/hooks/quince0815quince0815"}) {
    env::Secrets secrets = secrets_with({});
    secrets.learn_from(text, env::Syntax::kSettings);
    const Redactor redactor("/run", secrets);
    EXPECT_THAT(redactor.clean_file(text), Not(HasSubstr("quince0815")));
  }
}

TEST(Redactor, HidesThePathOfTheRunAlsoAfterAMove) {
  const Redactor redactor("/home/a/test", secrets_with({}));
  EXPECT_EQ(redactor.clean(std::string_view(
                "open /home/a/test/data/n1, dir=/srv/20270101T183113Z-002/.work/system, http://n1/test/r1")),
            "open /mnt/data/n1, dir=/mnt/system, http://n1/test/r1");
}

}  // namespace
}  // namespace ordeal::reproduce
