from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_POST

from .models import Order
from .tasks import ship


def index(request: HttpRequest) -> HttpResponse:
    return render(request, "orders/index.html", {"count": Order.objects.count()})


@csrf_exempt
@require_POST
def order(request: HttpRequest) -> HttpResponse:
    ship.delay(Order.objects.create().id)
    return HttpResponse("ordered")
