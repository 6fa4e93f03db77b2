from django.db import migrations, models


class Migration(migrations.Migration):
    operations = [
        migrations.CreateModel("Order", [("id", models.BigAutoField(primary_key=True)),
                                         ("customer", models.CharField(max_length=40))]),
        migrations.CreateModel("Invoice", [("id", models.BigAutoField(primary_key=True)),
                                           ("order", models.ForeignKey("billing.Order", models.CASCADE))]),
    ]
