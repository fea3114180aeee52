using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images;

namespace Orchestrator.Tests.Integration.Images;

public sealed class BuildLimitTests
{
    [Theory]
    [InlineData("ARG A=xxxxxxxx\n", "ARG A=$A$A\n", "FROM scratch\n")]
    [InlineData("FROM scratch\nARG A=xxxxxxxx\n", "ARG A=$A$A\n", "")]
    public async Task Arguments_that_double_each_other_are_refused(string first, string repeated, string last)
    {
        using var store = await StoreFixture.StartAsync();
        var dockerfile = first + string.Concat(Enumerable.Repeat(repeated, 40)) + last;
        var failure = await Assert.ThrowsAsync<ImageException>(() => store.BuildAsync(dockerfile, new ChrootRunner()));
        Assert.Contains("the variables of the build insert more than 16 MiB of text", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_build_takes_no_further_step_after_its_client_has_left()
    {
        using var store = await StoreFixture.StartAsync();
        using var client = new LeavingClient();
        var context = TestImages.Tar([TestImages.TextFile("Dockerfile", "FROM scratch\nUSER a\nUSER leave\nUSER b\nUSER late\n")]);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => store.Builds.BuildAsync(new() { Context = new MemoryStream(context) }, new ChrootRunner(), client, client.Left));
        Assert.DoesNotContain("USER late", client.Text, StringComparison.Ordinal);
    }

    private sealed class LeavingClient : IProgress<ProgressMessage>, IDisposable
    {
        private readonly CancellationTokenSource left = new();

        internal CancellationToken Left => left.Token;

        internal string Text { get; private set; } = "";

        public void Report(ProgressMessage value)
        {
            Text += value.Stream;
            if (Text.Contains("USER leave", StringComparison.Ordinal))
                left.Cancel();
        }

        public void Dispose() => left.Dispose();
    }
}
