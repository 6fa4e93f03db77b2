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
  requests:
    post: sh api posts -d "title=$MARK&status=publish"
    comment: sh api comments -d "post=1&content=$MARK"
    tag: sh api tags -d "name=$MARK"
