from django.contrib import admin
from django.urls import path
from orders import views

urlpatterns = [path("", views.index), path("orders", views.order), path("admin/", admin.site.urls)]
