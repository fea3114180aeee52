using System.Text;
using System.Text.Json;
using Orchestrator.Files.Archives;
using Orchestrator.Worker.Images.Build.Progress;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Images.BuildKit;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Tests.Unit.Worker.Images.BuildKit;

/// <summary>A build's progress, in the form that BuildKit's clients show.</summary>
public sealed class BuildStatusTests
{
    private readonly BuildStatus status = new("b1", TimeProvider.System);

    [Fact]
    public async Task A_reader_that_comes_late_gets_everything()
    {
        status.Report(new StepBegan("0:1", "[1/2] FROM base"));
        status.Report(new StepOutput("0:1", BuildStream.Stderr, "careful\n"));
        status.Report(new StepEnded("0:1") { IsCached = true });
        status.End();

        var all = await AllAsync();
        Assert.Equal(["", "[1/2] FROM base"], all.Vertexes.Select(v => v.Completed is null ? "" : v.Name));
        Assert.True(all.Vertexes[^1].Cached);
        Assert.Equal((2L, "careful\n", all.Vertexes[0].Digest), (all.Logs[0].Stream, all.Logs[0].Text.ToStringUtf8(), all.Logs[0].Vertex));
    }

    [Fact]
    public async Task A_transfer_ends_with_its_error_or_as_cancelled()
    {
        IProgress<BuildEvent> events = status;
        await events.RunAsync("pull a", "pull a", () => Task.CompletedTask);
        await Assert.ThrowsAsync<IOException>(() => events.RunAsync("pull b", "pull b", Task () => throw new IOException("no space")));
        await Assert.ThrowsAsync<OperationCanceledException>(
            () => events.RunAsync("pull c", "pull c", Task () => throw new OperationCanceledException()));
        status.End();

        Assert.Equal(
            ["", "no space", "context canceled"], (await AllAsync()).Vertexes.Where(v => v.Completed is not null).Select(v => v.Error));
    }

    [Fact]
    public async Task A_reader_sees_a_step_before_it_ends()
    {
        await using var reader = status.ReadAsync(TestContext.Current.CancellationToken)
            .GetAsyncEnumerator(TestContext.Current.CancellationToken);
        var first = reader.MoveNextAsync();
        status.Report(new StepBegan("0:1", "[1/1] RUN sleep"));

        Assert.True(await first);
        Assert.Null(reader.Current.Vertexes[0].Completed);
    }

    [Fact]
    public async Task The_output_of_a_step_has_a_limit()
    {
        for (var i = 0; i < 5; i++)
            status.Report(new StepOutput("0:1", BuildStream.Stdout, new string('x', 1 << 20)));
        status.Report(new StepOutput("0:2", BuildStream.Stdout, "other"));
        status.End();

        Assert.Equal([1 << 20, 1 << 20, 41, 5], (await AllAsync()).Logs.Select(l => l.Text.Length));
    }

    [Fact]
    public async Task A_message_never_exceeds_the_size_that_clients_accept()
    {
        for (var i = 0; i < 20; i++)
            status.Report(new StepOutput($"0:{i}", BuildStream.Stdout, new string('x', 1 << 20)));
        status.End();

        var parts = await status.ReadAsync(TestContext.Current.CancellationToken).ToListAsync();
        Assert.Equal(20 << 20, parts.SelectMany(part => part.Logs).Sum(log => log.Text.Length));
        Assert.All(parts, part => Assert.True(part.CalculateSize() < 16 << 20));
    }

    [Fact]
    public void A_failure_names_the_lines_of_the_Dockerfile()
    {
        status.Report(new DockerfileRead("Dockerfile", "FROM a\nRUN false\n", [], []));
        status.Report(new StepBegan("0:2", "RUN false"));
        status.Report(new StepEnded("0:2") { Error = "no", Lines = (2, 2) });

        var failure = BuildFailures.Create("it failed", status, new InvalidOperationException());
        Assert.Equal("it failed", failure.Detail);
        using var detail = JsonDocument.Parse(Sent(failure).Details[0].Value.ToStringUtf8());
        var info = detail.RootElement.GetProperty("info");
        Assert.Equal(("Dockerfile", "FROM a\nRUN false\n"),
            (info.GetProperty("filename").GetString(), Encoding.UTF8.GetString(info.GetProperty("data").GetBytesFromBase64())));
        Assert.Equal(2, detail.RootElement.GetProperty("ranges")[0].GetProperty("start").GetProperty("line").GetInt32());
    }

    [Theory]
    [InlineData(TarKind.Regular, 0x1edu, 0x1edu)]
    [InlineData(TarKind.Directory, 0x3ffu, 0x801001ffu)]
    [InlineData(TarKind.Symlink, 0x1ffu, 0x80001ffu)]
    [InlineData(TarKind.Character, 0x1b6u, 0x42001b6u)]
    [InlineData(TarKind.Regular, 0x9edu, 0x8001edu)]
    public void Modes_are_those_of_Go(TarKind kind, uint permissions, uint mode)
    {
        Assert.Equal(mode, GoMode.Write(kind, permissions));
        Assert.Equal(((TarKind?)kind, permissions), GoMode.Read(mode));
    }

    private static Failure Sent(Orchestrator.Shared.Rpc.RpcException failure) =>
        Failure.Parser.ParseFrom(failure.Trailers.Bytes("grpc-status-details-bin"));

    private async Task<StatusResponse> AllAsync()
    {
        var all = new StatusResponse();
        await foreach (var part in status.ReadAsync(TestContext.Current.CancellationToken))
            all.MergeFrom(part);
        return all;
    }
}
