"""The HTTP layer shared by all services.

A request passes through ``server`` to ``route``, which uses ``tokens``, ``access``, ``load``, ``bodies`` and ``writes``.
The service's handler gets ``dependencies`` and a ``context``, and answers with ``responses``, ``lists`` or ``errors``.
``routes`` has the routes that every service offers, and ``docs`` the API reference.
"""
