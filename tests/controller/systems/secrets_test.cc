// The credentials that Ordeal finds by itself, and the text that it must leave readable.

#include "controller/systems/external/system_secrets.h"

#include "common/byte_text.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>

namespace ordeal::env {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

Secrets learnt_from(std::string_view text, Syntax syntax = Syntax::kSettings) {
  Secrets secrets({"partition"});
  secrets.learn_from(text, syntax);
  return secrets;
}

TEST(FoundSecrets, AreWithheldWhateverTheirLength) {
  for (const char* text : {"DB_PASSWORD=qz",
                           "password: qz",
                           "password = qz\r\n",
                           R"({"apiToken": "qz"})",
                           "server --smtp-pass=qz",
                           "[server, --password, qz]",
                           R"(["server", "--password", "qz"])",
                           "- --password\n- qz\n",
                           "redis://:qz@db",
                           "app:qz@tcp(db)/app",
                           "<password>qz</password>",
                           "requirepass qz",
                           "Authorization: Bearer qz",
                           "- name: DB_PASSWORD\n  value: qz",
                           "${DB_PASSWORD:-qz}",
                           "password: two words qz # a note",
                           "PASSWORD=a;qz",
                           R"(password: "a\"qz")",
                           "mysql -uroot -pqz",
                           "A_PASSWORD='$uperqzS3'",
                           "password: SECRETqz2024",
                           "secret: >-\n  qz\n",
                           "client_secret:\n  qz",
                           "api_keys:\n  - 7d1fqz9ab2",
                           "tokens: [a, e41b77qz09]",
                           "CREATE USER app IDENTIFIED BY 'qz'",
                           "ENV ADMIN_PASSWORD d0ckerqzPw7"})
    EXPECT_THAT(Secrets::by_form().mask_file(text, Syntax::kSettings), Not(HasSubstr("qz"))) << text;
}

TEST(FoundSecrets, AreNotTheSettingsAroundThem) {
  for (const char* text :
       {"TOKEN_TTL=60", "https://example.org/posts/316-etcd-and-consul",
        "password: {secret: true, env: DB_PASSWORD}", "password: \"{{password}}\"", "PASSWORD=${DB_PASSWORD}",
        "password_file: /run/secrets/db", "token: none", "auth: trust", "password_encryption = scram-sha-256",
        "operations_per_key: 400", "GET http://db/api/v1beta1/notes", "private_key: tls.key",
        "secrets:\n  - db_password\n", "password:\nport: 80\n", "class: ThreadingHTTPServerWithTimeout",
        "proxy_pass http://web;",
        "image: shop@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"})
    EXPECT_EQ(Secrets::by_form().mask_file(text, Syntax::kSettings), text);
}

TEST(FoundSecrets, OfAProgramAreOnlyItsLiterals) {
  for (const char* code :
       {"token = read_token()", "password = args.password", R"(url = "/?token="+token+"&a")",
        R"({"Authorization": "Bearer " + token})", R"(f"password={password}")", R"(if token == "end":)",
        R"(TOKEN = "API_TOKEN")", "def login(password: str):"})
    EXPECT_EQ(Secrets::by_form().mask_file(code, Syntax::kProgram), code);
  EXPECT_EQ(
      Secrets::by_form().mask_file(R"(connect("host=db password=qz", "/t/Vb8Nc3Rt6Hy1/"))", Syntax::kProgram),
      R"(connect("host=db password=REDACTED", "/t/REDACTED/"))");
}

TEST(FoundSecrets, ThatAreShortOrCommonAreMaskedOnlyBesideAName) {
  const Secrets secrets = learnt_from(
      "A_PASSWORD=app\nB_PASSWORD=postgres\nC_PASSWORD=partition\nD_PASSWORD=wordpress\nDB_USER=wordpress\n"
      "E_PASSWORD=swordfish\nF_PASSWORD=s3cr3t7");
  EXPECT_EQ(secrets.mask("app postgres partition wordpress swordfishes"),
            "app postgres partition wordpress swordfishes");
  EXPECT_EQ(secrets.mask("password: app, tried swordfish and s3cr3t7"), "password: ***, tried *** and ***");
}

TEST(FoundSecrets, AreMaskedWhenALogShowsThemFirst) {
  const Secrets& secrets = Secrets::by_form();
  EXPECT_EQ(secrets.mask(R"(issued {"access_token": "qz"} for Authorization: Bearer quince0815 in 3 ms)"),
            R"(issued {"access_token": "***"} for Authorization: Bearer *** in 3 ms)");
  for (const char* line :
       {"GENERATED ROOT PASSWORD: ooquaiqzeeyohphaegh", "A password is generated for root: Tmp9qz!Zr2w",
        "\x1b[32mpassword\x1b[0m=\x1b[1mqz\x1b[0m"})
    EXPECT_THAT(secrets.mask(line), Not(HasSubstr("qz")));
  for (const char* line : {"fencing token=1700000001234", "invalid token: expected a number",
                           "fencing token=33", "using password: YES", "session=0x100000a3f2c0001",
                           "idempotency_key=mkbcdfg0000012", "--- PASS: TestRead"})
    EXPECT_EQ(secrets.mask(line), line);
}

TEST(FoundSecrets, AreNotTheChoicesOfAnOption) {
  Secrets secrets = learnt_from("");
  EXPECT_EQ(secrets.mask_setting("auth_token", "simple"), "REDACTED");
  secrets.allow("simple");
  EXPECT_EQ(secrets.mask_setting("auth_token", "simple"), "simple");
}

TEST(FoundSecrets, StayApartInAHistory) {
  const Secrets secrets = learnt_from("A_TOKEN=quince-0815\nB_TOKEN=medlar-4711\nC_TOKEN=register");
  Value value = Value::List{"quince-0815", "medlar-4711", "quince-0815", "register",
                            Value::Map{{"token", "sloe12345"}}};
  secrets.mask_texts(value);
  EXPECT_EQ(value, Value(Value::List{"***", "***(2)", "***", "register", Value::Map{{"token", "***(3)"}}}));
}

TEST(FoundSecrets, AreReadFromAnEnvFileAsPeopleSaveIt) {
  for (const std::string& text : std::initializer_list<std::string>{
           "PASSWORD=quince & co\n", "\xEF\xBB\xBFPASSWORD=quince & co\r\n",
           "export PASSWORD=\"quince & co\"", "PASSWORD = 'quince & co' # ours\r",
           "PASSWORD=quince & co # ours"}) {
    const test::TemporaryDirectory folder;
    Secrets secrets = learnt_from("");
    learn_file(folder.write(".env", text), secrets);
    EXPECT_EQ(secrets.mask("got quince & co."), "got ***.") << text;
  }
}

TEST(FoundSecrets, IncludeAPasswordFileOfANode) {
  SystemDescription system;
  system.files = {{"{{data}}/.erlang.cookie", "quince-jam\n"}, {"{{data}}/mode", "read-only\n"}};
  Secrets secrets = learnt_from("");
  learn_settings(system, {}, secrets);
  EXPECT_EQ(secrets.mask("quince-jam read-only"), "*** read-only");
}

TEST(FoundSecrets, IncludeEveryValueOfASecret) {
  Application application;
  application.shared = R"([{"kind":"Secret","stringData":{"relay":"medlar-4711"},"data":{"licence":")" +
                       to_base64("quince-0815") + R"(","app.ini":")" +
                       to_base64("[database]\npassword=sloe-1234\n") + R"("}}])";
  Secrets secrets = learnt_from("");
  learn_application(application, secrets);
  EXPECT_EQ(secrets.mask("medlar-4711 quince-0815 sloe-1234 [database]"), "*** *** *** [database]");
}

}  // namespace
}  // namespace ordeal::env
