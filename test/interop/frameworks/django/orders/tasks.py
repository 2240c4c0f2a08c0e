import time

from celery import shared_task

from .models import Order


@shared_task
def ship(order_id: int) -> None:
    """Celery acknowledges it before it runs, so it is lost if its process is killed."""
    time.sleep(2)
    Order.objects.filter(id=order_id).update(shipped=True)
