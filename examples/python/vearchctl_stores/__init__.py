"""Vector stores on vearchctl: `vearchctl_stores.langchain` and `vearchctl_stores.llamaindex`."""

from .space import Space, VearchctlError

__all__ = ["Space", "VearchctlError"]
