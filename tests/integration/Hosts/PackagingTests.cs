namespace Orchestrator.Tests.Integration.Hosts;

/// <summary>The scripts that publish and install a release, with stand-ins for orch and systemd, in their own namespaces.</summary>
public sealed class PackagingTests
{
    [Theory]
    [InlineData("dist")]
    [InlineData("upload")]
    public async Task Every_claim_of_the_part_holds(string part)
    {
        var ran = await Shell.RunAsync(Checkout.At("tests/platforms/packaging/prove"), [part], limit: 3 * TestTimeout.Default);
        Assert.Matches(@"\n[1-9]\d* passed, 0 failed\n$", ran.Succeeded().Output);
    }
}
