version: 1
name: redmine
compose: ../compose.yaml
entry: [redmine]
options: {port: 3000}
start_timeout: 4m
commands:
  prepare:
    in: redmine
    run: |
      curl -fsS -o /dev/null http://127.0.0.1:3000/robots.txt
      ruby bin/rails runner 'Redmine::DefaultData::Loader.load("en"); Setting.rest_api_enabled = "1"; Setting.notified_events = []
        Setting.timelog_max_hours_per_day = 24; admin = User.find(1); admin.update_column(:must_change_passwd, false)
        Project.create!(name: "lab", identifier: "lab")'
  requests:
    user: sh api users -d "user[login]=$MARK&user[firstname]=a&user[lastname]=b&user[mail]=$MARK@example.org&user[password]=longpassword"
    version: sh api projects/1/versions -d "version[name]=$MARK"
    close-issue:
      before: &issue sh api issues -d "issue[project_id]=1&issue[subject]=$MARK" | cut -d, -f1 | tr -dc 0-9
      run: sh api "issues/$BEFORE" -X PUT -d "issue[status_id]=5&issue[notes]=$MARK"
    watch:
      before: *issue
      run: sh api "issues/$BEFORE/watchers" -d user_id=1
    log-time:
      before: date -d "2020-01-01 + $(shuf -i 1-900000 -n1) days" +%F
      run: sh api time_entries -d "time_entry[project_id]=1&time_entry[hours]=15&time_entry[activity_id]=9&time_entry[spent_on]=$BEFORE&time_entry[comments]=$MARK"
