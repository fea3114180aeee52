namespace Orchestrator.Tests.Acceptance.Clients;

/// <summary>The cluster's registry in the hands of skopeo, umoci, buildah and Docker's own registry.</summary>
public sealed class RegistryToolTests
{
    [Fact]
    public async Task A_journey_has_no_wrong_step()
    {
        Assert.SkipUnless(ClientPrograms.Has("buildah"), "needs the package buildah");
        await using var journey = await Journey.BeginAsync();
        await journey.RunAsync("/usr/bin/python3", [Journey.Script("registry_journey.py"), journey.Host.Address], ("ORCH", OrchBinary.Path),
            ("ORCH_HOST", $"unix://{journey.Host.Socket}"));
        journey.Finish();
    }
}
