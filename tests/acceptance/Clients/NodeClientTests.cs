namespace Orchestrator.Tests.Acceptance.Clients;

/// <summary>dockerode and testcontainers, from npm.</summary>
public sealed class NodeClientTests
{
    [Fact]
    public Task A_journey_with_dockerode_has_no_wrong_step() => TakeAsync("dockerode_journey.js");

    [Fact]
    public Task A_journey_with_testcontainers_has_no_wrong_step() => TakeAsync("testcontainers_journey.js");

    private static async Task TakeAsync(string script)
    {
        Assert.SkipUnless(ClientPrograms.Has("node"), "node is not on this machine");
        var packages = await ClientPrograms.NpmAsync();
        await using var journey = await Journey.BeginAsync();
        await journey.RunAsync(
            "node", [Checkout.At($"tests/integration/Clients/Scripts/{script}")],
            ("NODE_PATH", packages), ("TESTCONTAINERS_RYUK_DISABLED", "true"));
        journey.Finish();
    }
}
