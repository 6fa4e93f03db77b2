from django.db import models


class Order(models.Model):
    customer = models.CharField(max_length=40)


class Invoice(models.Model):
    order = models.ForeignKey(Order, models.CASCADE)
