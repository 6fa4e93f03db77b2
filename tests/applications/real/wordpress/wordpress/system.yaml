version: 1
name: wordpress
compose: ../compose.yaml
entry: [wordpress]
options: {port: 80}
commands:
  setup: |
    curl -fsS -H Host:localhost "$URL/wp-admin/install.php?step=2" -d 'weblog_title=t&user_name=editor&admin_password=editorPass1&admin_password2=editorPass1&pw_weak=1&admin_email=editor@site.example'
    curl -fsS -H Host:localhost "$URL/wp-login.php" -c jar -d 'log=editor&pwd=editorPass1'
    curl -fsS -H Host:localhost "$URL/wp-admin/admin-ajax.php?action=rest-nonce" -b jar > nonce
  write: curl -fsSL --max-redirs 0 -H Host:localhost "$URL/?rest_route=/wp/v2/posts" -b jar -H "X-WP-Nonce:$(cat nonce)" -d "title=$MARK" -d status=publish
