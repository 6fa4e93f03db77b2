version: 1
name: gitea
compose: ../compose.yaml
entry: [server]
options: {port: 3000}
start_timeout: 3m
commands:
  setup: |
    curl -fsS "$URL/api/v1/version" || curl -fsS "$URL/" -d 'db_type=postgres&db_host=db:5432&db_user=gitea&db_passwd=gitea&db_name=gitea&ssl_mode=disable&app_name=t&repo_root_path=/var/lib/gitea/git/repositories&run_user=git&domain=localhost&ssh_port=2222&http_port=3000&app_url=http://localhost/&log_root_path=/var/lib/gitea/log&offline_mode=on&disable_gravatar=on&password_algorithm=pbkdf2&admin_name=dev&admin_passwd=devPass1234&admin_confirm_passwd=devPass1234&admin_email=dev@site.example'
    test -s token || curl -fsS "$URL/api/v1/users/dev/tokens" -u dev:devPass1234 --json '{"name": "'$MARK'", "scopes": ["all"]}' | grep -Eo '[0-9a-f]{40}' > token
    sh api repos/dev/lab || sh api user/repos -d name=lab
  requests:
    issue: sh api repos/dev/lab/issues -d "title=$MARK"
    label: sh api repos/dev/lab/labels -d "name=$MARK&color=00aabb"
    comment:
      before: &issue sh api repos/dev/lab/issues -d "title=$MARK" | grep -Eo '"number":[0-9]+' | tr -dc 0-9
      run: sh api "repos/dev/lab/issues/$BEFORE/comments" -d "body=$MARK"
    close:
      before: *issue
      run: sh api "repos/dev/lab/issues/$BEFORE" -X PATCH --json '{"state":"closed"}'
