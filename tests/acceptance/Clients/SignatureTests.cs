namespace Orchestrator.Tests.Acceptance.Clients;

/// <summary>Signatures that cosign itself made.</summary>
public sealed class SignatureTests
{
    [Fact]
    public async Task What_cosign_signs_is_trusted_and_nothing_else()
    {
        var cosign = await ClientPrograms.CondaAsync("cosign", "3.0.4");
        await using var journey = await Journey.BeginAsync();
        await journey.RunAsync("/usr/bin/python3", [Journey.Script("signature_journey.py"), cosign], ("ORCH", OrchBinary.Path),
            ("ORCH_HOST", $"unix://{journey.Host.Socket}"));
        journey.Finish();
    }
}
