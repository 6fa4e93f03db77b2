# The billing service of docs/guides/your-application.md, on Celery's default settings.
version: 1
name: billing
compose: ../../../docs/examples/billing/compose.yaml
entry: [nginx]
options: {port: 80}
commands:
  write: >
    curl -fsSL --max-redirs 0 -H "Host: localhost" "$URL/orders" -d "customer=$MARK"
