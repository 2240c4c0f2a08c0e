"""What unittest lacks in Python 3.10."""


def entered(test, context):
    """Like TestCase.enterContext. With the module unittest as `test`, like enterModuleContext."""
    value = context.__enter__()
    add_cleanup = getattr(test, "addModuleCleanup", None) or test.addCleanup
    add_cleanup(context.__exit__, None, None, None)
    return value
