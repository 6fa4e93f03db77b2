version: 1
name: talker
chart: chart
entry: [talker]
options: {port: 8080}
commands:
  write: python3 -c "import sys, urllib.request as r; r.urlopen(sys.argv[1])" "$URL/$MARK"
  read: python3 -c "import sys, urllib.request as r; print(r.urlopen(sys.argv[1]).read())" "$URL/"
