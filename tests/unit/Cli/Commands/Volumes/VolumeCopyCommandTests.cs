namespace Orchestrator.Tests.Unit.Cli.Commands.Volumes;

public sealed class VolumeCopyCommandTests : IDisposable
{
    private const string Stat = "GET /orch/volumes/shop_data/stat";

    private readonly string folder = Directory.CreateTempSubdirectory("orch-unit-").FullName;

    [Fact]
    public async Task A_copy_into_a_missing_volume_creates_it_and_says_so()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On(Stat, """{"message":"get shop_data: no such volume"}""", 404).On("PUT /orch/volumes/shop_data/archive", "");
        Assert.Equal(new CliResult(0, "", "Created volume shop_data\n"), await CopyAsync(engine, "--chown", "33", ".", "shop_data:"));
        Assert.Equal("PUT /orch/volumes/shop_data/archive?path=/&owner=33:33", engine.Calls[^1].Call);
    }

    [Theory]
    [InlineData(409, "host1, host2 each have a volume shop_data: name one with --node")]
    [InlineData(404, "node host9 not found")]
    [InlineData(404, "page not found")]
    public async Task A_refusal_comes_before_any_file_is_sent(int status, string message)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On(Stat, $$"""{"message":"{{message}}"}""", status);
        Assert.Contains(message, (await CopyAsync(engine, ".", "shop_data:/")).Error, StringComparison.Ordinal);
        Assert.DoesNotContain(engine.Calls, call => call.Call.StartsWith("PUT", StringComparison.Ordinal));
    }

    public void Dispose() => Directory.Delete(folder);

    private Task<CliResult> CopyAsync(FakeEngine engine, params string[] args) =>
        Run.OrchAsync(["-H", $"unix://{engine.Socket}", "volume", "cp", "-q", .. args], folder);
}
