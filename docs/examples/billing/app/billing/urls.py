from django.http import HttpRequest, HttpResponse
from django.urls import path

from .models import Order
from .tasks import invoice


def create_order(request: HttpRequest) -> HttpResponse:
    order = Order.objects.create(customer=request.POST["customer"])
    invoice.delay(order.id)
    return HttpResponse(status=201)


urlpatterns = [path("", lambda _: HttpResponse("Billing")), path("orders", create_order)]
