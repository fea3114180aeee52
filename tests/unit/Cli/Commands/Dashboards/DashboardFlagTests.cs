namespace Orchestrator.Tests.Unit.Cli.Commands.Dashboards;

public sealed class DashboardFlagTests
{
    [Theory]
    [InlineData("--self-signed conflicts with --tlscert and --tlskey", "--tlscert", "cert.pem")]
    [InlineData("--password-file are required", "--listen", "0.0.0.0:8443")]
    public async Task A_self_signed_certificate_replaces_the_files_and_not_the_password(string message, params string[] flags)
    {
        await using var engine = await FakeEngine.StartAsync();
        var ran = await engine.RunAsync(["dashboard", "--self-signed", .. flags]);
        Assert.Contains(message, ran.Error, StringComparison.Ordinal);
        Assert.Equal((1, 0), (ran.Code, engine.Calls.Count));
    }
}
