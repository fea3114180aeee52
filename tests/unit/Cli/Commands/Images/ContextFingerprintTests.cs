using System.Text.RegularExpressions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Cli.Commands.Images;
using Orchestrator.Server;

namespace Orchestrator.Tests.Unit.Cli.Commands.Images;

public sealed partial class ContextFingerprintTests : IAsyncLifetime
{
    private const string Built = """{"aux":{"ID":"sha256:00"}}""";

    private readonly string folder = Directory.CreateTempSubdirectory("orch-unit-").FullName;
    private FakeEngine engine = null!;

    public async ValueTask InitializeAsync()
    {
        engine = (await FakeEngine.StartAsync()).On("POST /build", Built);
        File.WriteAllText(Path.Combine(folder, "Dockerfile"), "FROM scratch\n");
        for (var i = 0; i < 300; i++)
            File.WriteAllText(Path.Combine(folder, $"{i}"), "");
    }

    public async ValueTask DisposeAsync()
    {
        await engine.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }

    [Fact]
    public async Task Files_that_the_daemon_still_has_are_not_sent()
    {
        engine.On("POST /orch/build", Built);
        Assert.Equal([("/orch/build", 0)], await BuildAsync(CreateLaterClock()));
    }

    [Fact]
    public async Task The_mark_of_files_that_the_daemon_does_not_have_comes_with_them_and_changes_when_one_of_them_does()
    {
        var first = await MarkAsync();
        Assert.Equal(first, await MarkAsync());
        File.SetLastWriteTimeUtc(Path.Combine(folder, "7"), DateTime.UnixEpoch);
        Assert.NotEqual(first, await MarkAsync());
        File.WriteAllText(Path.Combine(folder, ".dockerignore"), "7\n");
        var without = await MarkAsync();
        File.Delete(Path.Combine(folder, "7"));
        File.WriteAllText(Path.Combine(folder, "7"), "ignored");
        Assert.Equal(without, await MarkAsync());
    }

    [Fact]
    public void A_mark_from_the_files_status_is_given_only_when_no_file_could_change_without_a_trace()
    {
        var (context, stop) = (new ContextFolder(HostCommands.CreateShell(), folder), TestContext.Current.CancellationToken);
        Assert.Null(ContextFingerprint.Compute(context, TimeProvider.System.GetUtcNow(), stop).Hash);
        var first = ContextFingerprint.Compute(context, CreateLaterClock().GetUtcNow(), stop).Hash;
        Assert.NotNull(first);
        File.SetLastWriteTimeUtc(Path.Combine(folder, "7"), DateTime.UnixEpoch);
        Assert.NotEqual(first, ContextFingerprint.Compute(context, CreateLaterClock().GetUtcNow(), stop).Hash);
    }

    [Fact]
    public async Task The_portable_mark_changes_with_the_content_of_a_file_whose_size_and_time_stay()
    {
        var marks = new List<string>();
        foreach (var content in (string[])["a", "b"])
        {
            File.WriteAllText(Path.Combine(folder, "7"), content);
            File.SetLastWriteTimeUtc(Path.Combine(folder, "7"), DateTime.UnixEpoch);
            marks.Add(await MarkAsync());
        }

        Assert.Distinct(marks);
    }

    [Fact]
    public async Task Few_files_have_no_mark()
    {
        for (var i = 0; i < 200; i++)
            File.Delete(Path.Combine(folder, $"{i}"));
        Assert.Equal(["/build"], (await BuildAsync(CreateLaterClock())).Select(c => c.Path));
    }

    private async Task<string> MarkAsync()
    {
        var calls = await BuildAsync(CreateLaterClock());
        Assert.Equal(["/orch/build", "/build"], calls.Select(c => c.Path));
        Assert.True(calls[1].Length > 300 * 512);
        return Assert.Single(engine.Calls[^2..].Select(c => Mark().Match(c.Call).Value).Distinct());
    }

    private async Task<IReadOnlyList<(string Path, int Length)>> BuildAsync(TimeProvider time)
    {
        var before = engine.Calls.Count;
        var ran = await engine.RunAsync(time, "build", folder);
        Assert.True(ran.Code == 0, ran.Error);
        return [.. engine.Calls[before..].Select(c => (c.Call["POST ".Length..c.Call.IndexOf('?')], c.Body.Length))];
    }

    [GeneratedRegex("contextmark=[0-9a-f]{64}")]
    private static partial Regex Mark();

    /// <summary>A clock by which all files of the test are old.</summary>
    private static FakeTimeProvider CreateLaterClock() => new(TimeProvider.System.GetUtcNow().AddMinutes(1));
}
