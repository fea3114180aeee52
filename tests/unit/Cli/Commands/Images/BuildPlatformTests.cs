namespace Orchestrator.Tests.Unit.Cli.Commands.Images;

public sealed class BuildPlatformTests
{
    [Theory]
    [InlineData("mode=min,inline-only=true")]
    [InlineData("type=provenance,mode=max", "--attest", "type=provenance,mode=max")]
    [InlineData("false", "--provenance", "false")]
    public async Task Every_platform_is_a_parameter_of_its_own_and_provenance_options_reach_the_daemon(
        string provenance, params string[] flags)
    {
        var folder = Directory.CreateTempSubdirectory("orch-unit-").FullName;
        try
        {
            await File.WriteAllTextAsync(Path.Combine(folder, "Dockerfile"), "FROM scratch\n");
            await using var engine = await FakeEngine.StartAsync();
            engine.On("POST /build", """{"aux":{"ID":"sha256:00"}}""");
            var ran = await engine.RunAsync(TimeProvider.System, ["build", "--platform", "linux/amd64,linux/arm64", .. flags, folder]);
            Assert.True(ran.Code == 0, ran.Error);
            var call = Assert.Single(engine.Calls, c => c.Call.StartsWith("POST /build?", StringComparison.Ordinal)).Call;
            Assert.Contains("platform=linux/amd64&platform=linux/arm64", call, StringComparison.Ordinal);
            Assert.Contains($"&provenance={provenance}", call, StringComparison.Ordinal);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
