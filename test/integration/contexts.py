"""What unittest lacks in Python 3.10."""


def entered(test, context):
    """Like TestCase.enterContext."""
    value = context.__enter__()
    test.addCleanup(context.__exit__, None, None, None)
    return value
