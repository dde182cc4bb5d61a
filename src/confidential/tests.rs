//! Tests of what is recognised as confidential, and of its replacement.

use super::*;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use proptest::prelude::*;

fn credentials_in(text: &str) -> Vec<&str> {
    credentials::find(text).into_iter().map(|credential| &text[credential.value]).collect()
}

fn of_file(text: &str) -> ConfidentialValues {
    let mut values = ConfidentialValues::default();
    values.add_secret("file", text);
    values
}

#[test]
fn a_credential_is_recognised_by_its_place() {
    for text in [
        "docker login -u ci -p PW registry",
        "docker login --password=PW",
        "echo PW | docker login -u ci --password-stdin",
        "printf '%s' PW | docker secret create db -",
        "docker service update --env-add=DB_PASSWORD=PW web",
        "docker run -e \"API_KEY=PW\" app",
        "docker run \\\n  -e A=1 \\\n  redis --requirepass \\\n  PW",
        "mysqladmin ping -pPW -h db",
        "mysql -uroot -p'PW' -e 'select 1'",
        "redis-cli -a PW ping",
        "curl -fs -u admin:PW http://localhost/",
        "curl -H 'Authorization: Bearer PW' http://localhost/",
        "curl 'http://localhost/?token=PW&page=2'",
        "DATABASE_URL=postgres://app:PW@db:5432/app",
        "Server=db;Password=PW;Database=app",
        "environment:\n  DB_PASSWORD: PW\n  MODE: fast",
        "environment: { DB_PASSWORD: PW, MODE: fast }",
        "command: [redis-server, --requirepass, PW]",
        "command:\n  - redis-cli\n  - -a\n  - PW\n",
        r#"{"password": "PW", "user": "app"}"#,
        r#"{"Env":["DB_PASSWORD=PW","MODE=fast"]}"#,
        "password = \"PW\"",
        "port 6379\nrequirepass PW\n",
        "proxy_set_header Authorization \"Bearer PW\";",
        "header_up X-Api-Key PW",
        "stats auth admin:PW",
        "user admin insecure-password PW",
        "A=1\r\nmysql \\\r\n  -pPW\r\nB=2",
        "machine example.org login ci password PW",
        "PASSWORD_DB: PW",
        "REDIS_URL=redis://PW@cache:6379",
        "curl -H X-Api-Key:PW http://localhost/",
        "curl -H x-api-token:PW http://localhost/",
        "curl -H 'Authorization:Bearer PW' http://localhost/",
        "<user><password>PW</password></user>",
        "<?php define('DB_PASSWORD', 'PW');",
        "\0redis-server\0--requirepass\0PW\0",
    ] {
        assert_eq!(credentials_in(&text.replace("PW", "s3cr3t-x")), ["s3cr3t-x"], "{text}");
    }
    assert_eq!(credentials_in("redis-server --requirepass 'two words' --port 1"), ["two words"]);
    for password in ["%Xq7Zr4kLm", "%secretword", "/Xq7Zr4kLm", "-Xq7Zr4kLm", "*Xq7Zr4kLm"] {
        assert_eq!(credentials_in(&format!("DB_PASSWORD: {password}")), [password]);
    }
    assert_eq!(credentials_in("users:\n  - admin:$apr1$salt$hash"), ["$apr1$salt$hash"]);
    assert_eq!(credentials_in("basic_auth { admin $$2a$$14$$hash }"), ["$$2a$$14$$hash"]);
}

#[test]
fn other_arguments_are_no_credentials() {
    for text in [
        "docker login -u ci -p \"$TOKEN\"",
        "docker stack deploy --with-registry-auth shop",
        "docker service create --secret db_password --name mysql -p3306:3306 mysql:8",
        "docker run --name mongo -p 27017:27017 acme/token:1",
        "docker swarm join --token SWMTKN-1-abc m1:2377",
        "TOKEN=$(docker swarm join-token -q worker)",
        "mysql -p shop; mkdir -p data",
        "docker login && mkdir -p data",
        "POSTGRES_PASSWORD_FILE=/run/secrets/db\nDB_PASSWORD=\nMODE=fast",
        "secrets:\n  db_password:\n    file: db.txt",
        "location / { proxy_pass http://app:8080; }",
        "proxy_set_header Authorization $http_authorization; awk '{ print $5$6 }'",
        "key: value\nauth: basic\n",
        "password must be long",
        "echo ${DB_PASSWORD:3:17} ${TOKEN:?}",
        "PASSWORD_FILE: db-password-2\nTOKEN: *token_anchor\nprintf 'password=%s' $1",
        "git clone ssh://deployment@git.example/a; psql postgres://postgres@db/app",
        "echo hello | grep h",
        "\"jsonwebtoken\": \"9.10.2\"",
    ] {
        assert_eq!(credentials_in(text), [""; 0], "{text}");
    }
}

#[test]
fn only_a_common_value_of_an_env_file_is_public_by_itself() {
    let public = "LEVEL=info\nREPLICAS=3\nLIMIT=1024MB\nPORTS=8080:80\nSTATE=completed\nCOPY=${OTHER}\nURL=redis://cache:6379/0\n";
    assert_eq!(of_file(public).mask(public), public);
    let private = "TAG=3f9a2c1b7\nDB_HOST=db7.corp.example\nKEY_FILE=/srv/keys7/a\n";
    assert_eq!(of_file(private).mask(private), "TAG=***\nDB_HOST=***\nKEY_FILE=***\n");
    for line in [
        "DB_PASSWORD=PW",
        "export DB_PASSWORD='PW' # the old one",
        "\u{feff}db_pw = \"PW\"\r\nA=1\r\n",
        "# DB_PASSWORD=PW\nA=1",
        "STRIPE=PW",
        "HOOK=https://hooks/PW",
        "URL=amqp://app:PW@queue/",
        "PW\n",
        "-----BEGIN PRIVATE KEY-----\nPW\n-----END PRIVATE KEY-----",
    ] {
        let text = line.replace("PW", "q8Zr4kLm0Xw2Tt9v");
        let values = of_file(&text);
        assert_eq!(values.mask("[q8Zr4kLm0Xw2Tt9v]"), "[***]", "{line}");
        let replaced = values.with_placeholders(&text);
        let (before, after) = line.split_once("PW").unwrap();
        assert!(replaced.starts_with(&format!("{before}value-1-of-")) && replaced.ends_with(after), "{replaced}");
    }
}

#[test]
fn a_common_value_is_masked_only_as_a_credential() {
    let mut values = of_file("POSTGRES_PASSWORD=postgres\nPIN=1\nDB_PASSWORD=wordpress\n");
    values.add_public("services:\n  blog:\n    image: wordpress\n");
    let report = r#"{"format":1,"text":"db.1 runs postgres:17, and 1 of 1 wordpress tasks"}"#;
    assert_eq!(values.mask(report), report);
    let masked =
        values.mask("<b>docker login -u postgres -p postgres</b> PIN=1 PIN=10 mysql://a:wordpress@db/wordpress");
    assert_eq!(masked, "<b>docker login -u postgres -p ***</b> PIN=*** PIN=10 mysql://a:***@db/wordpress");
}

#[test]
fn a_value_that_a_public_file_repeats_stays_confidential_only_if_it_is_a_credential() {
    let mut values = of_file("APP=my-shop-2\nDB_PASSWORD=correcthorse\n");
    values.add_public("docker stack deploy my-shop-2; check correcthorse");
    assert_eq!(values.mask("my-shop-2_web: check correcthorse"), "my-shop-2_web: check ***");
}

#[test]
fn a_value_that_was_cut_short_is_masked() {
    let values = of_file("TOKEN=q8Zr4kLm0Xw2Tt9v");
    assert_eq!(values.mask("\"app q8Zr4k…\" or q8Zr4kLm0... or other..."), "\"app ***…\" or ***... or other...");
}

#[test]
fn a_long_number_leaves_the_numbers_of_a_report_alone() {
    let values = of_file("PIN=1000000000");
    assert_eq!(
        values.mask_output(r#"{"at":1000000000,"text":"1000000000 21000000000"}"#),
        r#"{"at":1000000000,"text":"*** 21000000000"}"#
    );
}

#[test]
fn a_use_publishes_a_value_or_its_part_but_no_credential() {
    let mut values = of_file("TAG=3f9a2c1b7\nPAIR=eu1host7:Xq7Zr4kLm\nTOKEN=shop-eu1-7Kq\n");
    ["app:3f9a2c1b7", "eu1host7", "label=shop-eu1-7Kq"].into_iter().for_each(|text| values.add_use(&text.into()));
    assert_eq!(values.mask("3f9a2c1b7 eu1host7 Xq7Zr4kLm shop-eu1-7Kq op-eu1-7K"), "3f9a2c1b7 eu1host7 *** *** ***");
}

#[test]
fn a_word_of_a_value_is_masked_unless_it_is_common() {
    let values = of_file("LOGIN=deployer:hunt27@postgres\nKEY2=JBSWY3DPEHPK3PXP====\n");
    assert_eq!(values.mask("deployer hunt27 postgres JBSWY3DP"), "deployer *** postgres ***");
    assert_eq!(of_file("JBSWY3DPEHPK3PXP====\n").mask("JBSWY3DPEHPK3PXP===="), "***");
}

#[test]
fn the_keys_of_a_json_report_stay() {
    let values = of_file("A=Xq7Zr4kLm\n");
    let report = "{\"Xq7Zr4kLm\" : [\"a\\nXq7Zr4kLm\", \"\\\"Xq7Zr4kLm\\\": 1\"]}\n";
    assert_eq!(values.mask_output(report), "{\"Xq7Zr4kLm\" : [\"a\\n***\", \"\\\"***\\\": 1\"]}\n");
    assert_eq!(values.mask_output("[log] \"Xq7Zr4kLm\": 1"), "[log] \"***\": 1");
}

#[test]
fn a_line_of_ignored_data_is_masked_only_as_a_whole() {
    let mut values = ConfidentialValues::default();
    values.add_doubtful_file("day.csv", "time,value\n2026-03-01T00:00:00Z,7.25\n");
    assert_eq!(values.mask("2026-03-01T00:00:00Z 2026-03-01T00:00:00Z,7.25"), "2026-03-01T00:00:00Z ***");
}

proptest! {
    #[test]
    fn the_order_of_values_and_public_texts_does_not_matter(
        texts in prop::collection::vec("[ab7:]{6,12}", 1..8),
        text in "[ab7: ]{0,60}",
    ) {
        let masked = |order: &mut dyn Iterator<Item = (usize, &String)>| {
            let mut values = ConfidentialValues::default();
            for (index, value) in order {
                match index % 4 {
                    0 => values.add_secret("file", &format!("A={value}")),
                    1 => values.add_credential("password", value),
                    2 => values.add_public(value),
                    _ => values.add_use(&value.as_str().into()),
                }
                values.mask(&text);
            }
            values.mask(&format!("{text} {}", texts.join(" "))).into_owned()
        };
        prop_assert_eq!(masked(&mut texts.iter().enumerate()), masked(&mut texts.iter().enumerate().rev()));
    }

    #[test]
    fn every_pattern_that_starts_a_text_is_found(patterns in prop::collection::vec("[ab]{4,7}", 0..12), text in "[ab]{0,9}") {
        let set = patterns::Patterns::new(patterns.iter().map(|it| it.as_str().into()).zip(0..).collect());
        let found = BTreeSet::from_iter(set.prefixes_of(text.as_bytes()).map(|(_, index)| index));
        prop_assert_eq!(found, (0..patterns.len()).filter(|index| text.starts_with(&patterns[*index])).collect::<BTreeSet<_>>());
    }

    #[test]
    fn no_format_shows_a_value(noise in "[ -~é]{0,6}", before in "[a-z]{0,2}") {
        let value = format!("Xq7{noise}Zr4kLm0w");
        let mut values = ConfidentialValues::default();
        values.add_variable("TOKEN", &value);
        let command = format!("app {}", crate::shell::quote(&value));
        let json = serde_json::json!([value, command, serde_json::Value::from(value.as_str()).to_string()]).to_string();
        let masked = values.mask_output(&json);
        prop_assert!(serde_json::from_str::<serde_json::Value>(&masked).is_ok(), "{masked}");
        for text in [&json, &command, &crate::markup::escape(&command)] {
            prop_assert!(!values.mask_output(text).contains("Zr4kLm0w"), "{text}");
        }
        let encoded = BASE64_STANDARD.encode(format!("{before}{value}!"));
        prop_assert!(values.mask(&encoded).len() <= 12, "{encoded}");
    }

    #[test]
    fn no_text_panics(text in r#"(password|-p|mysql|echo|://|[=:@'"\\|#é… \n\x00]|a1|KEY)*"#) {
        let values = of_file(&text);
        prop_assert!(values.mask(&text).len() <= 3 * text.len());
        prop_assert!(text.is_empty() || !values.with_placeholders(&text).is_empty());
    }
}
