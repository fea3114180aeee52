namespace Orchestrator.Tests.Unit.Worker.Images;

internal static class LayerOwners
{
    internal static void SkipWithoutRoot() =>
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "unpacking a layer sets its files' owners, which needs root");
}
